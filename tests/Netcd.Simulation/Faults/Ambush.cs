using Netcd.Base;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Faults;

/// <summary>Waits at some <see cref="Landmarks"/>, and says when to strike.</summary>
internal sealed class Ambush(string[] places, Prng prng)
{
    // The places of one activity, the share of seeds that wait there, and the theme that makes that likely.
    private static readonly (string[] Places, int Percent, Theme? Theme)[] Choices =
    [
        ([Landmarks.SnapshotArrives, Landmarks.SnapshotArrives, "raftBeforeSaveSnap", "raftAfterSaveSnap", "raftAfterApplySnap", "applyBeforeOpenSnapshot"], 40, Theme.CatchUp),
        (["compactAfterCommitScheduledCompact", "compactAfterCommitBatch", "compactBeforeSetFinishedCompact"], 15, Theme.History),
        (["defragBeforeCopy", "defragBeforeRename"], 25, Theme.Upkeep),
        (["beforeApplyOneConfChange"], 10, Theme.Members),
        (["beforeCommit", "afterCommit"], 10, Theme.Users),
        (["beforeSendWatchResponse"], 3, null),
        (["raftBeforeLeaderSend", "raftBeforeFollowerSend", "raftAfterSave"], 8, null),
        ([Landmarks.NewTerm], 10, null),
        ([Landmarks.VersionLowered], 50, Theme.Downgrade),
    ];

    private readonly int _percent = prng.Pick([10, 40, 100]);
    private string _place = prng.Pick(places);
    private TimeSpan _restsUntil = prng.WildTime(500, 3000);

    public static List<Ambush> Draw(RunSetup setup, Prng prng) =>
    [
        .. Choices.Where(choice => prng.Percent(choice.Theme is { } theme && setup.Has(theme) ? 75 : choice.Percent))
            .Select(choice => new Ambush(choice.Places, prng)),
    ];

    /// <summary>After a strike it rests, so that the cluster gets work done, and moves to another of its places.</summary>
    public bool Strikes(string place, TimeSpan now)
    {
        // Snapshots and downgrades are rare, so none is let pass.
        if (place != _place || now < _restsUntil || !(places[0] is Landmarks.SnapshotArrives or Landmarks.VersionLowered || prng.Percent(_percent)))
        {
            return false;
        }

        (_place, _restsUntil) = (prng.Pick(places), now + prng.WildTime(300, 6000));
        return true;
    }
}
