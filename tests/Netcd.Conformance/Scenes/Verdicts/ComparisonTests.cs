using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Scenes.Clients;
using Netcd.Conformance.Scenes.Faults;
using Netcd.TestKit;

namespace Netcd.Conformance.Scenes.Verdicts;

/// <summary>The verdict, on outcomes that are made up.</summary>
[Trait(TestGroup.Name, TestGroup.Core)]
public sealed class ComparisonTests
{
    private static readonly ClientCounts Client = new("a") { Rate = 8 };
    private static readonly SceneOutcome Good = new([Client]) { LeaseDelay = TimeSpan.Zero };
    private static readonly SceneOutcome Failing = Good with { Clients = [Client with { Failed = 80 }] };
    private static readonly SceneOutcome Losing = Good with { Clients = [Client with { WritesLost = 1 }] };
    private static readonly FaultScene Plain = new(ProcessFaults.KilledLeader);

    [Fact]
    public async Task A_difference_counts_if_the_best_of_three_rounds_is_worse_than_the_worst_of_etcd()
    {
        Assert.Equal((1, 0), Count(await CompareAsync(Plain, [Good], [Failing])));
        Assert.Equal((2, 0), Count(await CompareAsync(Plain, [Failing, Good], [Good, Good])));
        Assert.Equal((3, 0), Count(await CompareAsync(Plain, [Failing, Failing, Failing], [Good, Good, Failing])));
        Assert.Equal(
            ["netcd is worse in failed calls: 10 / 10 / 10 s of calls, with etcd 0 / 0 / 0"],
            (await CompareAsync(Plain, [Failing, Failing, Failing], [Good, Good, Good])).Failures);
    }

    [Fact]
    public async Task One_failed_call_counts_only_where_etcd_has_none()
    {
        var (one, two) = (Good with { Clients = [Client with { Failed = 1 }] }, Good with { Clients = [Client with { Failed = 2 }] });
        Assert.Equal((3, 1), Count(await CompareAsync(Plain, [one, one, one], [Good, Good, Good])));
        Assert.Equal((1, 0), Count(await CompareAsync(Plain, [two], [one])));
    }

    [Fact]
    public async Task A_wrong_answer_counts_in_any_round()
    {
        Assert.Equal(["netcd is worse in lost writes of a: 1, with etcd 0"], (await CompareAsync(Plain, [Losing], [Good])).Failures);
        Assert.Equal((2, 1), Count(await CompareAsync(Plain, [Failing, Losing], [Good, Good])));
        Assert.Equal((1, 1), Count(await CompareAsync(Plain, [Losing], [Losing])));
        Assert.Equal((1, 0), Count(await CompareAsync(Plain with { IsMixed = true }, [Losing], [Losing])));
    }

    [Fact]
    public async Task One_exit_counts_where_etcd_has_none_and_other_differences_of_one_round_are_printed()
    {
        Assert.Equal((3, 1), Count(await CompareAsync(Plain, [Good with { Exits = 1 }, Good, Good], [Good, Good, Good])));
        Assert.Equal(
            ["netcd was worse at first, but not in every round: failed calls: 10 s of calls, with etcd 0", "no member of go served at the end, so its data was not checked"],
            (await CompareAsync(Plain, [Failing, Good], [Good, Good with { IsDataChecked = false }])).Doubts);
    }

    [Fact]
    public async Task A_price_excuses_only_its_own_figures_and_no_wrong_answer()
    {
        var scene = new FaultScene(ProcessFaults.KilledLeader with { Price = new Excuse("a reason", [Measure.MembersDown, Measure.All[0]]) });
        var down = await CompareAsync(scene, [Good with { MembersDown = 1 }], [Good]);

        Assert.Equal((1, 0), Count(down));
        Assert.Equal(["netcd is worse in members down: 1, with etcd 0 (the price of right answers: a reason)"], down.Excused);
        Assert.Equal((3, 1), Count(await CompareAsync(scene, [Failing, Failing, Failing], [Good, Good, Good])));
        Assert.Equal((1, 1), Count(await CompareAsync(scene, [Losing], [Good])));
    }

    [Fact]
    public async Task Tests_judge_a_lease_that_never_ends_but_not_one_that_is_late()
    {
        var (late, endless) = (Failing with { LeaseDelay = TimeSpan.FromMinutes(1) }, Good with { LeaseDelay = null });
        Assert.Equal((1, 0), Count(await CompareAsync(Plain, [late], [Good], isTimed: false)));
        Assert.Equal((3, 1), Count(await CompareAsync(Plain, [endless, endless, endless], [Good, Good, Good], isTimed: false)));
    }

    [Fact]
    public async Task A_run_that_could_not_be_measured_or_missed_its_reaction_fails()
    {
        Assert.StartsWith("go could not be measured", Assert.Single((await CompareAsync(Plain, [Good], [])).Failures), StringComparison.Ordinal);
        Assert.Equal(
            ["no member of netcd has logged \"x\""], (await CompareAsync(Plain with { Reaction = "x" }, [Good with { HasReacted = false }], [Good])).Failures);
    }

    [Fact]
    public void A_seed_always_gives_the_same_pair_of_faults_on_different_layers()
    {
        var pairs = Enumerable.Range(1, 300).Select(static seed => Repertoire.Pair((ulong)seed)).ToList();
        Assert.All(pairs, static pair => Assert.Equal(pair.Name, Repertoire.Pair(pair.Seed).Name));
        Assert.All(pairs, static pair => Assert.Equal(2, pair.Faults.Select(static fault => fault.Layer).Except([Layer.Alone]).Count()));
        Assert.Equal(Repertoire.Named.Count, Repertoire.Named.DistinctBy(static scene => scene.Name, StringComparer.Ordinal).Count());
    }

    private static (int Rounds, int Failures) Count(Comparison comparison) => (comparison.Results.First().Runs.Count, comparison.Failures.Count);

    private static async Task<Comparison> CompareAsync(FaultScene scene, SceneOutcome[] ofNetcd, SceneOutcome[] ofEtcd, bool isTimed = true)
    {
        var (netcd, etcd) = (new Queue<SceneOutcome>(ofNetcd), new Queue<SceneOutcome>(ofEtcd));
        var comparison = new Comparison(scene, ["netcd", "go"])
        {
            IsTimed = isTimed,
            Play = (_, kinds, _, _) => Task.FromResult((kinds.Contains(ServerKind.Netcd) ? netcd : etcd).Dequeue()),
        };
        await comparison.RunAsync(CancellationToken.None);
        return comparison;
    }
}
