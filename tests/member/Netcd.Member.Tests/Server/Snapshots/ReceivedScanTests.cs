using Netcd.Base;
using Netcd.Disk;
using Netcd.Server.Loops.Shared;
using Netcd.Store.Opening;
using Netcd.Store.Storage;
using Netcd.TestKit.Disk;

namespace Netcd.Server.Tests.Snapshots;

public sealed class ReceivedScanTests
{
    private readonly SimDisk _disk = new();
    private readonly ReceivedScan _scans;

    public ReceivedScanTests()
    {
        _disk.CreateDirectory("/snap");
        _scans = new ReceivedScan(_disk);
    }

    [Fact]
    public void Of_two_files_for_one_snapshot_the_applier_gets_the_first_with_its_scan()
    {
        var first = Receive(5);
        Receive(5);

        Assert.Same(first, Take(5));
    }

    [Fact]
    public void A_later_snapshot_replaces_the_scan_and_keeps_its_own()
    {
        Receive(5);
        var later = Receive(7);

        Assert.Null(Take(5));
        _scans.Release(new LogIndex(5));
        Assert.Same(later, Take(7));
    }

    [Fact]
    public void The_scan_of_an_applied_snapshot_is_dropped()
    {
        Receive(5);
        _scans.Release(new LogIndex(5));

        Assert.Null(Take(5));
    }

    private ScannedDatabase? Take(ulong index) => _scans.Take(new LogIndex(index), $"/snap/{index}", "/snap/db");

    private ScannedDatabase Receive(ulong index)
    {
        using (var backend = Backend.Open(_disk, "/snap/tmp", new BackendOptions(), static _ => { }))
        using (backend.EnterWrite())
        {
            backend.SetConsistent(new LogIndex(index), new Term(1));
        }

        using var scanner = new DatabaseScanner(_disk, "/snap/tmp", _disk.Open("/snap/scratch", DiskOpenMode.Create));
        var scanned = scanner.Complete();
        _scans.Offer(scanned, "/snap/tmp", $"/snap/{index}");
        return scanned;
    }
}
