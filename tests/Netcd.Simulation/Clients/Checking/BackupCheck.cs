using System.Buffers.Binary;
using System.Text;
using Netcd.Bbolt;
using Netcd.Disk;
using Netcd.Offline;
using Netcd.Offline.Backups;
using Netcd.Proto.Mvcc;
using Netcd.Simulation.Clients.Transport;
using Netcd.Simulation.Model;
using Netcd.Store.Mvcc;
using Netcd.Store.Ranges;
using Netcd.Store.Schema;
using Netcd.Store.Storage;
using Netcd.TestKit.Disk;

namespace Netcd.Simulation.Clients.Checking;

/// <summary>Restores a backup on a disk of its own, and compares it with the model after the entry that it names.</summary>
internal sealed class BackupCheck(EtcdModel model, NewClusterCheck newClusters)
{
    private const string BackupPath = "/backup";

    private readonly SimDisk _disk = new();

    /// <summary>Returns what is wrong; null if nothing is.</summary>
    /// <param name="backup">The file.</param>
    /// <param name="firstIndex">The entry that it must include.</param>
    public string? FindFault(byte[] backup, int firstIndex)
    {
        using (var file = _disk.Open(BackupPath, DiskOpenMode.Create))
        {
            file.Write(0, backup);
        }

        var restore = new BackupRestore(new OfflineTools(_disk), new RestoreOptions { BackupPath = BackupPath, DataDirectory = "/restored" });
        if (BlockingContext.Run(() => restore.RunAsync(CancellationToken.None)) is { } problem)
        {
            return $"cannot be restored: {problem.GetBaseException()}";
        }

        int index;
        KeyValueHash ofFile;
        using (var database = BboltDatabase.Open(_disk, BackupPath, new BboltOptions { ReadOnly = true }))
        {
            if (database.Check() is [var damage, ..])
            {
                return $"is damaged: {damage}";
            }

            using var transaction = database.BeginRead();
            FileHash.Read(transaction, 0, out ofFile);
            index = transaction.TryGetBucket("meta"u8, out var meta) && meta.TryGet("consistent_index"u8, out var number)
                ? (int)BinaryPrimitives.ReadUInt64BigEndian(number)
                : 0;
        }

        if (index > model.Index || model[index].Revision < model[firstIndex].Revision)
        {
            return $"includes the entries up to {index}";
        }

        newClusters.AddRestored(_disk.Kill(), "/restored", model[index].Revision);
        using var backend = Backend.Open(_disk, "/restored/member/snap/db", new BackendOptions { NoSync = true }, static _ => { });
        var store = MvccStore.Open(backend, lessor: null, new StoreOptions());
        return Compare(store, index) is { } fault ? $"as of entry {index}: {fault}"
            : !store.IsCompacting && store.HashKeyValues(0, out var served, out _) == StoreStatus.Ok && served != ofFile
                ? $"has {ofFile}, but a member on it has {served}"
            : null;
    }

    /// <summary>Returns how a store differs from the model at a revision; null if it does not.</summary>
    public static string? CompareKeys(EtcdModel model, MvccStore store, long revision)
    {
        if (store.Range(new RangeQuery { Key = [0], RangeEnd = [0], Revision = revision }, out var selection) is var status && selection is null)
        {
            return $"revision {revision} cannot be read: {status}";
        }

        var expected = model.Keys.Read(ModelRange.All, revision);
        var found = Enumerable.Range(0, selection.KvCount).Select(at => KeyValue.Parser.ParseFrom(selection.StoredAt(at))).ToList();
        selection.Release();
        return expected.SequenceEqual(found)
            ? null
            : $"revision {revision} lacks {MessageText.Of(expected.Except(found).FirstOrDefault())}, and has {MessageText.Of(found.Except(expected).FirstOrDefault())}";
    }

    private string? Compare(MvccStore store, int index)
    {
        var moment = model[index];
        if (store.CurrentRevision != moment.Revision || store.CompactRevision != moment.CompactRevision)
        {
            return $"revisions {store.CompactRevision} to {store.CurrentRevision}, expected {moment.CompactRevision} to {moment.Revision}";
        }

        var oldest = Math.Max(1, moment.CompactRevision);
        var leases = store.Backend.Scan(BucketId.Lease).Select(static pair => Proto.Lease.Lease.Parser.ParseFrom(pair.Value))
            .Select(static lease => (lease.ID, lease.TTL)).Order();
        return CompareKeys(model, store, moment.Revision) ?? CompareKeys(model, store, oldest) ?? CompareKeys(model, store, (oldest + moment.Revision) / 2)
            ?? (!leases.SequenceEqual(model.Leases.At(index).Select(static lease => (lease.Id, lease.TtlSeconds)).Order()) ? "the leases differ"
                : !Names(BucketId.AuthUsers).SequenceEqual(moment.Auth.Users.Keys) ? "the users differ"
                : !Names(BucketId.AuthRoles).SequenceEqual(moment.Auth.Roles.Keys) ? "the roles differ"
                : null);

        IEnumerable<string> Names(BucketId bucket) => store.Backend.Scan(bucket).Select(static pair => Encoding.UTF8.GetString(pair.Key));
    }
}
