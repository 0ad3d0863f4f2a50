using Netcd.Base;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Membership;
using Netcd.Wal;

namespace Netcd.Offline.Checking;

/// <summary>
/// Checks whether a stopped member has version 2 keys of users. Releases from 3.6 on refuse to start with such keys.
/// Source: etcd 3.5's etcdutl/etcdutl/check_command.go, which checks only the newest snapshot, not the log after it.
/// </summary>
public static class V2StoreCheck
{
    /// <exception cref="OfflineException">There are such keys, or the files cannot be read.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public static void Run(OfflineTools tools, string dataDirectory, string? walDirectory)
    {
        var layout = new DataDirectory(dataDirectory, walDirectory);
        DataDirectory.Require(tools.Disk, layout.Wal);
        if (!WriteAheadLog.Exists(tools.Disk, layout.Wal))
        {
            return;
        }

        try
        {
            DataDirectory.Require(tools.Disk, layout.Snapshots);
            var start = layout.FindStart(tools);
            if ((!start.Snapshot.IsEmpty && V2Tree.HoldsUserKeys(start.Snapshot.Data, layout.Snapshots))
                || V2Writes.FindFirst(WriteAheadLog.Read(tools.Disk, layout.Wal, start.Record).Entries) is not null)
            {
                throw new OfflineException("detected custom content in v2store");
            }
        }
        catch (CorruptionException corruption)
        {
            throw new OfflineException(corruption.Message, corruption);
        }
    }
}
