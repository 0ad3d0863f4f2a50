using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Disk;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Running;
using Netcd.State.Directory.Files;
using Netcd.Store.Checksums;
using Netcd.Store.Ranges;
using Netcd.Store.Schema;
using Netcd.Store.Storage;
using Netcd.TestKit.Disk;

namespace Netcd.Simulation.Faults;

/// <summary>Looks at the database of a machine from outside, on copies of its disk.</summary>
internal static class DatabaseFiles
{
    public static DataLayout Layout { get; } = new("/data", null);

    public static byte[] Content(Machine machine, string? path = null)
    {
        var disk = machine.Disk.Kill();
        if (!disk.FileExists(path ??= Layout.Database))
        {
            return [];
        }

        using var file = disk.Open(path, DiskOpenMode.Read);
        var bytes = new byte[file.Length];
        file.Read(0, bytes);
        return bytes;
    }

    /// <summary>Whether it matches its checksums, in the cache and on the medium.</summary>
    public static bool IsWhole(Machine machine) => IsWhole(machine.Disk.Kill()) && IsWhole(machine.Disk.CrashKeepNothing());

    /// <summary>Until its first commit, a file that has come from elsewhere has no checksums.</summary>
    public static bool IsSealed(Machine machine)
    {
        var disk = machine.Disk.CrashKeepNothing();
        if (!disk.FileExists(Layout.Database) || DatabaseOutline.Read(disk, Layout.Database) == DatabaseOutline.Empty)
        {
            return false;
        }

        using var database = BboltDatabase.Open(disk, Layout.Database, new BboltOptions { ReadOnly = true });
        return Seal.Read(database) is not null;
    }

    /// <summary>Picks a key with a value and without a lease. Returns the offset of its record's last byte.</summary>
    /// <param name="machine">Its member must run.</param>
    /// <param name="prng">Picks.</param>
    /// <param name="key">If not null, only this key will do.</param>
    public static (int At, byte[] Key)? LiveValue(Machine machine, Prng prng, byte[]? key = null)
    {
        if (machine.Run is not { IsUp: true, IsOpen: true, Member.Store: var store }
            || store.Range(new RangeQuery { Key = key ?? [0], RangeEnd = key is null ? [0] : [] }, out var keys) != Store.Mvcc.StoreStatus.Ok || keys is null)
        {
            return null;
        }

        var found = Enumerable.Range(0, keys.KvCount).Where(one => keys.KeyValueAt(one) is { Value.Length: > 0, Lease.IsNone: true })
            .Select(one => (Record: keys.Records[one], Key: keys.KeyValueAt(one).Key.ToArray())).Where(static one => one.Record.Position >= 0).ToList();
        keys.Release();
        return found.Count > 0 && prng.Pick(found) is var (record, name) && record.Position + record.Length <= Content(machine).Length
            ? ((int)record.Position + record.Length - 1, name)
            : null;
    }

    /// <summary>Commits as etcd does, which leaves no checksums. The member must be down.</summary>
    public static bool TryEraseSeal(Machine machine)
    {
        var disk = machine.Disk.Kill();
        if (DatabaseOutline.Read(disk, Layout.Database) == DatabaseOutline.Empty)
        {
            return false;
        }

        using (var database = BboltDatabase.Open(disk, Layout.Database, new BboltOptions()))
        using (var transaction = database.BeginWrite())
        {
            transaction.Commit();
        }

        machine.ReplaceDisk(disk);
        return true;
    }

    private static bool IsWhole(SimDisk disk)
    {
        try
        {
            BackendFile.Check(disk, Layout.Database);
            using var database = BboltDatabase.Open(disk, Layout.Database, new BboltOptions { ReadOnly = true });
            SealCheck.Run(database);
            using var state = database.BeginRead();
            return Enumerable.Range(0, Buckets.Count).All(id => state.TryGetBucket(Buckets.NameOf((BucketId)id), out _));
        }
        catch (Exception problem) when (problem is CorruptionException or FileNotFoundException)
        {
            return false;
        }
    }
}
