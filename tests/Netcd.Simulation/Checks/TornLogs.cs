using Netcd.Base;
using Netcd.Simulation.Cluster;
using Netcd.Wal;

namespace Netcd.Simulation.Checks;

/// <summary>
/// Cuts the power of copies of a disk just before its log is synced, and opens each log. A true crash tries only one
/// way to tear one write. It looks at few syncs, but at all that belong to a leader's snapshot.
/// </summary>
internal sealed class TornLogs(World world, Prng prng)
{
    private const string WalPath = "/data/member/wal";
    private const int CutsPerSync = 4;
    private const int SyncsBetweenLooks = 1000;

    private MemberRun? _saving;
    private bool _isLooking;

    public void OnLandmark(MemberRun run, string place)
    {
        if (place is "raftAfterSaveSnap" or "raftAfterSave")
        {
            _saving = place == "raftAfterSaveSnap" ? run : null;
        }
        else if (place == "walBeforeSync" && !_isLooking && run is { IsOpen: true, Disk.Failures: 0 }
            && (run == _saving || prng.Next(SyncsBetweenLooks) == 0))
        {
            _isLooking = true;
            for (var i = 0; i < CutsPerSync; i++)
            {
                Look(run);
            }

            _isLooking = false;
        }
    }

    private void Look(MemberRun run)
    {
        world.Tally.Add("torn logs opened");
        var disk = run.Disk.Crash(prng);
        try
        {
            WriteAheadLog.Open(disk, WalPath, WriteAheadLog.ValidSnapshots(disk, WalPath)[^1], out _, world.Setup.Options.Wal).Dispose();
        }
        catch (Exception problem)
        {
            world.Fail("torn log", $"{run.Machine.Name} could not start after a power cut now: {problem}");
        }
    }
}
