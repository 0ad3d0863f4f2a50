using Netcd.Base;
using Netcd.Server.Loops;
using Netcd.State.Directory.Boot;
using Netcd.State.Directory.Flags;
using Netcd.State.Machine.Membership;
using Netcd.TestKit.Disk;

namespace Netcd.Server.Tests.Membership;

public sealed class SeparateClusterCheckTests
{
    // The member is "a". "b" is short for b=http://b:2380, and "b@x" for b=http://x:2380. "-b" has been removed, and
    // "b>c" was founded as "b" and is now "c".
    [Theory]
    [InlineData("started alone", "a@localhost", "a b c", "new", true)]
    [InlineData("started alone, then added", "a@localhost", "a b", "existing", true)]
    [InlineData("started alone and renamed", "a", "x y z", "new", true)]
    [InlineData("data of another cluster", "a x y", "a b c", "new", true)]
    [InlineData("more unknown than removed", "a -x", "a b c", "new", true)]
    [InlineData("unchanged", "a b c", "a b c", "new", false)]
    [InlineData("kubeadm's first member", "a b c", "a", "new", false)]
    [InlineData("members added", "a b c d e", "a b c", "new", false)]
    [InlineData("flag changed before an addition", "a b c", "a b c d", "new", false)]
    [InlineData("all others removed", "a -b -c", "a b c", "new", false)]
    [InlineData("joined, all others removed", "a -b -c", "a b c", "existing", false)]
    [InlineData("all others replaced", "a -b -c d e", "a b c", "new", false)]
    [InlineData("URLs updated", "a@x b@y", "a b", "new", false)]
    [InlineData("added, but not started", "a @b", "a b", "new", false)]
    [InlineData("renamed and updated", "a b>x", "a b", "new", false)]
    [InlineData("joining, early part of the log", "x", "a b c", "existing", false)]
    [InlineData("joined, and behind", "a x", "a b c", "existing", false)]
    [InlineData("restored with default flags", "a@localhost", "x", "new", false)]
    [InlineData("discovery", "a b c", "", "new", false)]
    public void Only_a_difference_that_no_change_of_members_explains_is_logged(
        string name, string data, string flag, string state, bool warns)
    {
        var (view, self, log) = (new MembershipView(), new MemberId(1), new LogLines());
        foreach (var (index, word) in data.Split(' ').Index())
        {
            var stages = word.TrimStart('-').Split('>').Select(Named).ToList();
            var id = stages[0].Name == "a" ? self
                : stages.Count > 1 ? ClusterIdentity.MemberIdOf(stages[0].PeerUrls, FlagDefaults.ClusterToken)
                : new MemberId((ulong)index + 2);
            view.Set(new ClusterMember(id, stages[^1].Name, stages[^1].PeerUrls, [], IsLearner: false));
            if (word.StartsWith('-'))
            {
                view.Remove(id);
            }
        }

        var options = new MemberOptions
        {
            Name = "a",
            DataDirectory = "/data",
            InitialCluster = [.. flag.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Named)],
            IsNewCluster = state == "new",
            Log = log,
        };
        SeparateClusterCheck.Report(options, self, view);
        Assert.True(warns == log.Has(SeparateClusterCheck.Message), name);
    }

    [Fact]
    public async Task A_member_that_was_started_alone_warns_and_serves_until_the_other_is_added()
    {
        var (disk, log) = (new SimDisk(), new LogLines());
        using (var alone = await TestMember.StartAsync(disk))
        {
            await alone.PutAsync("k", "v");
            disk = await alone.CutPowerAsync(static cut => cut.Kill());
        }

        using (var one = await TestMember.StartAsync(disk, options => WithTwo(options, log)))
        {
            Assert.Contains(
                "members-in-data=one=http://127.0.0.1:2380 data-dir=/data remedy=if ",
                log.Of(SeparateClusterCheck.Message), StringComparison.Ordinal);
            Assert.Equal("v", one.Get("k"));
            await one.Member.Changes.AddAsync(["http://two:2380"], isLearner: true, default);
            disk = await one.CutPowerAsync(static cut => cut.Kill());
        }

        log = new LogLines();
        using var again = await TestMember.StartAsync(disk, options => WithTwo(options, log));
        Assert.False(log.Has(SeparateClusterCheck.Message));
    }

    [Fact]
    public async Task A_member_that_was_forced_to_continue_alone_does_not_warn()
    {
        var (disk, log) = (new SimDisk(), new LogLines());
        new TestMember(disk, options => WithTwo(options, log)).Dispose();
        (await TestMember.StartAsync(disk, options => WithTwo(options, log) with { ForceNewCluster = true })).Dispose();
        using var one = await TestMember.StartAsync(disk, options => WithTwo(options, log));
        Assert.Single(one.Member.Members);
        Assert.False(log.Has(SeparateClusterCheck.Message));
    }

    private static MemberOptions WithTwo(MemberOptions options, LogLines log) =>
        options with { InitialCluster = InitialCluster.Parse("one=http://127.0.0.1:2380,two=http://two:2380"), Log = log };

    private static InitialMember Named(string word) => new(word.Split('@')[0], [$"http://{word.Split('@')[^1]}:2380"]);
}
