using Netcd.Base;
using Netcd.Scheduling;
using Netcd.Server.Loops.Shared;
using Netcd.Store.Checkpoints;
using Netcd.Store.Checksums;
using Netcd.Wal;

namespace Netcd.Server.Jobs.Damage;

/// <summary>
/// For a member in quarantine that cannot fetch a database: ends the quarantine if its own is sound again. A fault of
/// the storage can pass, and it may have hit all members. One check runs at a time.
/// </summary>
internal sealed class DatabaseRecheck(MemberCore core, WriteAheadLog log, IWorkLane disk)
{
    // Each check reads the whole database, so the pause before it doubles, from two election timeouts to about 500.
    private const int DoublingsMax = 8;

    private (int Count, long At) _checks = (0, core.Options.Time.GetTimestamp());

    // After a later snapshot, the log lacks the entries that follow the database.
    private bool _isOvertaken;

    /// <summary>Returns whether the quarantine has ended, so that the member must be opened again.</summary>
    internal async Task<bool> TryAsync()
    {
        var time = core.Options.Time;
        var pause = core.Options.ElectionTimeout * (2 << Math.Min(_checks.Count, DoublingsMax));
        if (_isOvertaken || !core.Damage.Mark.ShowsInChecksums || time.GetElapsedTime(_checks.At) < pause)
        {
            return false;
        }

        var isLifted = await disk.RunAsync(() => IsSound() && Lift());
        _checks = (_checks.Count + 1, time.GetTimestamp());
        return isLifted;
    }

    // A wrong index from a checkpoint may have caused the finding, so the checkpoints go too.
    private bool Lift()
    {
        new CheckpointOptions { Disk = core.Options.Disk, Directory = core.Layout.Member }.DeleteAll();
        return core.Damage.LiftQuarantine();
    }

    private bool IsSound()
    {
        try
        {
            var applied = SealedFile.Check(core.Options.Disk, core.Layout.Database, () => core.State.IsStopping);
            _isOvertaken = applied < log.LastSnapshot;
            return applied >= log.LastSnapshot;
        }
        catch (Exception problem) when (problem is CorruptionException or IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
