using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Doctor.Survivors;

namespace Netcd.Live.Membership;

/// <summary>Checks that the quorum after a choice is the meant one, before members give up their data.</summary>
/// <param name="changes">Asks the members.</param>
/// <param name="former">The members before the recovery.</param>
/// <param name="choice">The member that was to be recovered.</param>
/// <param name="advice">Writes the remedies.</param>
public sealed class RecoveryWatch(
    MemberChanger changes, IReadOnlyList<ListedMember> former, Choice choice, RecoveryAdvice advice)
{
    // The distance between the revisions of two attempts.
    private const long BumpStep = 1_000_000_000;

    // A member goes on for a second after it has heard of its removal.
    private static readonly TimeSpan ExitTime = TimeSpan.FromSeconds(3);

    private readonly ulong[] _ids = [.. former.Select(static one => Convert.ToUInt64(one.Id, 16))];
    private readonly string[] _endpoints = [.. former.SelectMany(static one => one.ClientUrls)];

    public MemberFate Chosen => new SurvivorLog(choice.ClusterId, choice.MemberId, choice.Last, former).Self;

    public Task<MemberRoll> AwaitQuorumAsync(CancellationToken cancellation) =>
        changes.AwaitQuorumAsync(_endpoints, Convert.ToUInt64(choice.ClusterId, 16), cancellation);

    /// <summary>Returns null if the quorum has none of the former members.</summary>
    public Objection? FindFormerQuorum(MemberRoll roll) => !roll.Members.Any(one => _ids.Contains(one.Id)) ? null
        : roll.Members.Any(one => $"{one.Id:x}" == choice.MemberId && one.Status is not null)
            ? new Objection(
                "the former members have a quorum again, and accept writes",
                new Remedy("Do not recover a member. Compare their answers:", advice.Again))
            : new Objection(
                $"members with the former IDs accept writes without {Chosen}. Either they are back, or they have lost "
                + "their data and founded an empty cluster",
                new Remedy($"Do not start {Chosen} yet, and delete nothing."),
                RecoveryAdvice.Report([Chosen]));

    /// <summary>Returns null if the chosen member is in the recovered cluster.</summary>
    /// <param name="roll">The recovered cluster.</param>
    /// <param name="flags">The flags of <c>etcdutl recover</c> for the chosen member.</param>
    /// <param name="peerUrls">The peer URLs that it was to have after the recovery.</param>
    public Objection? FindWrongMember(MemberRoll roll, string flags, IReadOnlyList<string> peerUrls)
    {
        // A member may get another name or another URL, so a name of exactly one former member tells most.
        bool IsChosen(PolledMember voter) => former.Where(one => one.Name == voter.Listed.Name).ToList() is [var named]
            ? named.Id == choice.MemberId
            : voter.SharesUrlWith(new NewMember(Chosen.Listed.Name, peerUrls));
        if (!Chosen.IsListed || roll.Voters.Count > 1 || roll.Voters.Any(IsChosen))
        {
            return null;
        }

        var wrong = Phrases.List(roll.Voters.Select(static one => one.Listed.Name));
        var bump = (roll.Members.Max(static one => one.Status?.Header?.Revision) ?? BumpStep) + BumpStep;
        return new Objection(
            $"{wrong} was recovered, but the chosen member is {Chosen}, whose data may be newer",
            new Remedy(
                $"Stop {wrong}, and move its data directory and any wal-dir aside. Its new writes stay there.")
                .Stops(
                    choice.ClusterId,
                    roll.Voters.Select(static one =>
                        new ListedMember($"{one.Id:x}", one.Listed.Name, one.Listed.PeerURLs, [], false))),
            RecoveryAdvice.OnMachine(Chosen, $"{flags} --bump-revision={bump}"),
            new Remedy($"Then start {Chosen}, and repeat:", advice.Again)
                .Starts(choice.ClusterId, Chosen.Listed with { Id = "" }),
            advice.Repeat($"Or keep {wrong}, and give up the writes that only {Chosen} has:", "lost", [Chosen]));
    }

    /// <summary>Returns null unless the former members have a quorum beside the recovered cluster.</summary>
    /// <param name="roll">The recovered cluster.</param>
    /// <param name="warn">Receives a sentence if they have had one, but have exited since.</param>
    /// <param name="cancellation">Ends the search.</param>
    public async Task<Objection?> FindSecondClusterAsync(
        MemberRoll roll, Action<string> warn, CancellationToken cancellation)
    {
        if (await changes.FindQuorumAsync(_endpoints, _ids, cancellation) is null)
        {
            return null;
        }

        await Task.Delay(ExitTime, cancellation);
        if (await changes.FindQuorumAsync(_endpoints, _ids, cancellation) is { } other)
        {
            return advice.ToTwoClusters([roll.Endpoint], [other.Endpoint], $"{roll.Members[0].Id:x}");
        }

        warn(
            "Warning: the former members had a quorum until just now, and may have writes that the recovered cluster "
            + "lacks. Keep their data directories, and compare them with etcdutl diff.");
        return null;
    }
}
