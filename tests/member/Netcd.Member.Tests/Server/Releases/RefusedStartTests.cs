using Netcd.Base;
using Netcd.Disk;
using Netcd.Server.Loops;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Membership;
using Netcd.Store.Schema;
using Netcd.Store.Storage;
using Netcd.TestKit.Disk;
using Netcd.Wal;

namespace Netcd.Server.Tests.Releases;

/// <summary>A start that is refused changes no file, although there is much that a start would clean up.</summary>
public sealed class RefusedStartTests
{
    private const string Snapshots = "/data/member/snap";
    private const string Database = Snapshots + "/db";
    private const string WayIn = "'etcdctl downgrade enable', and wait until /version shows 3.7";

    [Theory]
    [InlineData("storage version",        "version \"3.8.0\" is not supported", WayIn)]
    [InlineData("storage version, no log", "version \"3.8.0\" is not supported", WayIn)]
    [InlineData("cluster version in the log", "3.7.1 below 3.8.0", WayIn)]
    [InlineData("version 2 key",          "writes /1/key", "")]
    [InlineData("commit beyond the log",  "the hard state commits entry 99", "")]
    [InlineData("damaged lease",          "bucket lease", "")]
    [InlineData("forced with a short log", "it cannot form a new cluster", "")]
    public async Task No_byte_changes(string what, string reason, string advice)
    {
        var disk = new SimDisk();
        using (var one = await TestMember.StartAsync(disk, Small))
        {
            await one.PutAsync("k", "v");
        }

        Spoil(disk, what);
        Litter(disk);
        var before = Files(disk, "/data");
        var error = Assert.ThrowsAny<Exception>(() => new TestMember(disk, options => Small(options) with
        {
            ForceNewCluster = what.StartsWith("forced", StringComparison.Ordinal),
            DefragmentAtStartBytes = 1,
        }));
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
        Assert.EndsWith(advice, error.Message, StringComparison.Ordinal);
        Assert.Equal(before, Files(disk, "/data"));
    }

    [Fact]
    public async Task A_start_that_succeeds_cleans_up()
    {
        var disk = new SimDisk();
        (await TestMember.StartAsync(disk, Small)).Dispose();
        Litter(disk);
        (await TestMember.StartAsync(disk, Small)).Dispose();
        Assert.Equal(["0000000000000001-0000000000000001.snap.broken", "db"], disk.List(Snapshots));
        Assert.Contains(disk.List(StoredLog.Folder), name => name.EndsWith(".wal.broken", StringComparison.Ordinal));
    }

    private static MemberOptions Small(MemberOptions options) =>
        options with { Wal = new WalOptions { SegmentSizeBytes = 64 * 1024, ZeroAheadBytes = 4096, ZeroNextBytes = 4096 } };

    private static void Spoil(SimDisk disk, string what)
    {
        switch (what)
        {
            case "storage version" or "storage version, no log":
                Change(disk, backend => MetaBucket.WriteStorageVersion(backend, "3.8.0"));
                if (what.EndsWith("no log", StringComparison.Ordinal))
                {
                    disk.DeleteDirectory(StoredLog.Folder);
                }

                break;
            case "cluster version in the log":
                StoredLog.Append(disk, MembershipRequests.VersionChange(1, "3.8.0", EntryForm.Plain));
                break;
            case "version 2 key":
                StoredLog.Append(disk, new V2Request(1, "PUT", "/1/key", "v"u8.ToArray()).Encode());
                break;
            case "damaged lease":
                Change(disk, backend => backend.Put(BucketId.Lease, [0, 0, 0, 0, 0, 0, 0, 1], [0xff]));
                break;
            case "commit beyond the log":
                using (var log = WriteAheadLog.Open(disk, StoredLog.Folder, WalSnapshot.Start, out var content))
                {
                    log.Append(content.State with { Commit = new LogIndex(99) }, []);
                }

                break;
            default:
                Change(disk, backend => backend.SetConsistent(new LogIndex(99), backend.ConsistentTerm));
                break;
        }
    }

    // Leftovers, a damaged snapshot, a member to correct, and a torn end of the log.
    private static void Litter(SimDisk disk)
    {
        Change(disk, backend => new MembershipStore(backend).Remove(new MemberId(99)));
        foreach (var name in new[] { "tmp1", "db.tmp.1", "0000000000000001.snap.db", "0000000000000001-0000000000000001.snap" })
        {
            using var file = disk.Open($"{Snapshots}/{name}", DiskOpenMode.Create);
            file.Write(0, "rubbish"u8);
        }

        if (WriteAheadLog.Exists(disk, StoredLog.Folder))
        {
            long end;
            using (var log = WriteAheadLog.Open(disk, StoredLog.Folder, WalSnapshot.Start, out _, Small(Any).Wal))
            {
                end = log.Offset;
            }

            using var segment = disk.Open($"{StoredLog.Folder}/0000000000000000-0000000000000000.wal", DiskOpenMode.ReadWrite);
            segment.Write(end, [0, 8, 0, 0, 0, 0, 0, 0, 1]);
        }
    }

    private static MemberOptions Any => new() { Name = "", DataDirectory = "" };

    private static void Change(SimDisk disk, Action<Backend> change)
    {
        using var backend = Backend.Open(disk, Database, new BackendOptions(), static failure => throw failure);
        using var section = backend.EnterWrite();
        change(backend);
    }

    private static List<string> Files(SimDisk disk, string path)
    {
        if (disk.DirectoryExists(path))
        {
            return [path, .. disk.List(path).SelectMany(name => Files(disk, $"{path}/{name}"))];
        }

        using var file = disk.Open(path, DiskOpenMode.Read);
        var bytes = new byte[file.Length];
        file.Read(0, bytes);
        return [$"{path} {bytes.Length} {Crc32C.Update(0, bytes)}"];
    }
}
