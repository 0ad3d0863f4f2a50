using Netcd.Base;
using Netcd.Simulation.Cluster;
using Netcd.TestKit.Disk;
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
        if (place == "raftAfterSaveSnap")
        {
            _saving = run;
        }
        else if (place == "raftAfterSave" && run == _saving)
        {
            _saving = null;
            CheckSaved(run);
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

    // A member's own older snapshot may be recorded after the leader's.
    private static WalSnapshot StartOf(SimDisk disk) =>
        WriteAheadLog.ValidSnapshots(disk, WalPath).OrderBy(static snapshot => snapshot.Index.Value).Last();

    // The member is about to acknowledge the snapshot.
    private void CheckSaved(MemberRun run)
    {
        var disk = run.Disk.CrashKeepNothing();
        var (saved, valid) = (Recovery.NewestSnapshotOn(disk), StartOf(disk).Index);
        if (valid < saved)
        {
            world.Fail("torn log", $"{run.Machine.Name} acknowledges snapshot {saved}, but a power cut would take it back to {valid}");
        }
    }

    private void Look(MemberRun run)
    {
        if (run.Machine == world.IdleDamages.WithDamagedLog)
        {
            return;
        }

        world.Tally.Add("torn logs opened");
        var disk = run.Disk.Crash(prng);
        try
        {
            WriteAheadLog.Open(disk, WalPath, StartOf(disk), out _, world.Setup.Options.Wal).Dispose();
        }
        catch (Exception problem)
        {
            world.Fail("torn log", $"{run.Machine.Name} could not start after a power cut now: {problem}");
        }
    }
}
