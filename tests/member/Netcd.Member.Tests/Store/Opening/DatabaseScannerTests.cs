using Netcd.Base;
using Netcd.Disk;
using Netcd.Store.Opening;
using Netcd.Store.Schema;
using Netcd.Store.Storage;
using Netcd.Store.Tests.Checkpoints;
using Netcd.TestKit.Disk;

namespace Netcd.Store.Tests.Opening;

public sealed class DatabaseScannerTests
{
    private const string Received = "/snap/received";

    [Theory]
    [InlineData(1UL, 700)]
    [InlineData(2UL, 5000)]
    [InlineData(3UL, 3 << 20)]
    public void A_database_that_arrives_in_pieces_opens_like_a_scanned_one(ulong seed, int pieceBytesMax)
    {
        var prng = new Prng(seed);
        var image = Image(prng, hasOddRecords: true);

        using var expected = new CheckpointedStore(DiskWith(image, TestStore.FilePath), thresholdBytes: -1);
        using var store = Installed(image, image, prng, pieceBytesMax);

        Assert.Equal(expected.Describe(), store.Describe());
        Assert.Equal(expected.Opened.Backend.SizeInUseBytes, store.Opened.Store.Backend.SizeInUseBytes);
    }

    [Fact]
    public void The_records_are_not_read_from_the_file_again()
    {
        var prng = new Prng(1);
        var image = Image(prng, hasOddRecords: false);
        var erased = TestStore.Bytes(TestStore.Text(image).Replace("key-", "?!?!", StringComparison.Ordinal));

        using var expected = new CheckpointedStore(DiskWith(image, TestStore.FilePath), thresholdBytes: -1);
        using var store = Installed(image, erased, prng, 10_000);

        Assert.Equal(expected.Describe(), store.Describe());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void If_the_scratch_file_has_no_room_or_fails_the_database_is_read_again(bool isFull)
    {
        var prng = new Prng(1);
        var image = Image(prng, hasOddRecords: false);

        using var expected = new CheckpointedStore(DiskWith(image, TestStore.FilePath), thresholdBytes: -1);
        using var store = Installed(image, image, prng, 10_000, disk =>
        {
            disk.FreeSpaceBytes = isFull ? 500 << 20 : disk.FreeSpaceBytes;
            disk.FailCall(SimCall.Write, 1, 5);
        });

        Assert.Equal(expected.Describe(), store.Describe());
        Assert.Equal(isFull ? 0 : 1, store.Disk.Failures);
    }

    [Fact]
    public void Damage_is_found_in_the_extract_as_in_the_file()
    {
        var prng = new Prng(1);
        var image = Image(prng, hasOddRecords: false, puts: 60);
        var refused = 0;
        for (var round = 0; round < 1500; round++)
        {
            var damaged = image.ToArray();
            damaged[(prng.Next(image.Length / 4096) * 4096) + prng.Next(16 << prng.Next(5))] ^= (byte)(1 << prng.Next(8));
            var disk = DiskWith(damaged, Received);

            var direct = Record.Exception(() => new ScannedDatabase(disk, Received, extract: null));
            var extracted = Record.Exception(() => Scan(disk, damaged, prng, 10_000));

            Assert.True(direct is null or CorruptionException, $"{direct}");
            Assert.Equal(direct?.Message, extracted?.Message);
            refused += direct is null ? 0 : 1;
        }

        Assert.InRange(refused, 100, 1400);
    }

    // Its free pages have old leaves.
    private static byte[] Image(Prng prng, bool hasOddRecords, int puts = 1500)
    {
        using var source = new CheckpointedStore(new SimDisk(), thresholdBytes: -1);
        var opened = source.Opened;
        source.Lessor.Grant(new LeaseId(1), 100, out _);
        source.Lessor.Grant(new LeaseId(-2), 100, out _);
        for (var i = 0; i < puts; i++)
        {
            var length = hasOddRecords && i % 700 == 699 ? 1_200_000 : prng.Next(1 << prng.Next(14));
            opened.Put($"key-{prng.Next(300)}", new string('v', length), hasOddRecords && prng.Percent(3) ? -2 : prng.Next(2));
            opened.Delete($"key-{prng.Next(900)}");
            if (i % (puts / 3) == 20)
            {
                opened.Compact(opened.Store.CurrentRevision - 10);
                opened.FinishCompaction();
            }
        }

        using var image = opened.Store.OpenImage(mayEnd: false);
        var bytes = new byte[image.LengthBytes];
        image.Read(0, bytes);
        return bytes;
    }

    private static CheckpointedStore Installed(byte[] sent, byte[] stored, Prng prng, int pieceBytesMax, Action<SimDisk>? prepare = null)
    {
        var store = new CheckpointedStore(DiskWith(stored, Received), thresholdBytes: -1);
        prepare?.Invoke(store.Disk);
        var scanned = Scan(store.Disk, sent, prng, pieceBytesMax);
        store.Disk.ForgetFaults();
        var backend = scanned.Open(store.Disk, Received, new BackendOptions(), static _ => { });
        new LeaseBucket(backend).RestoreInto(store.Lessor);
        store.Opened.Store.Replace(backend, scanned);
        return store;
    }

    private static ScannedDatabase Scan(SimDisk disk, ReadOnlySpan<byte> bytes, Prng prng, int pieceBytesMax)
    {
        using var scanner = new DatabaseScanner(disk, Received, disk.Open("/snap/scratch", DiskOpenMode.Create));
        for (int length; !bytes.IsEmpty; bytes = bytes[length..])
        {
            length = Math.Min(bytes.Length, prng.Next(pieceBytesMax));
            scanner.Add(bytes[..length]);
        }

        return scanner.Complete();
    }

    private static SimDisk DiskWith(byte[] bytes, string path)
    {
        var disk = new SimDisk();
        disk.CreateDirectory(TestStore.DirectoryPath);
        using var file = disk.Open(path, DiskOpenMode.Create);
        file.Write(0, bytes);
        return disk;
    }
}
