using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Bbolt.Pages;
using Netcd.Fuzzing.Files;

namespace Netcd.Fuzzing.Targets;

/// <summary>
/// A damaged database file. The first byte selects an intact file and what is done with it. Each further three bytes
/// change one byte of the file: page, offset and value. The checksums of the meta pages are then corrected.
/// </summary>
internal sealed class BboltTarget() : FuzzTarget("bbolt", inputBytesMax: 49)
{
    private const string Path = "/db";
    private const int PageBytes = 1024;
    private const int MetaChecksumOffset = PageFormat.HeaderBytes + 56;

    private static readonly BboltOptions Writable = new() { PageSizeBytes = PageBytes, GrowthBytes = 0 };
    private static readonly BboltOptions ReadOnly = Writable with { ReadOnly = true };

    private readonly Lazy<byte[][]> _images = new(() => [Image(), WithFreelist(Image())]);

    public override IEnumerable<byte[]> Seeds() => Enumerable.Range(0, 8).Select(mode => new byte[] { (byte)mode, 2, 200, 0 });

    protected override int ParsedBytes(byte[] input) => _images.Value[^1].Length;

    protected override bool Run(byte[] input)
    {
        var disk = new ArrayDisk(new ArrayFile(Path, Damaged(_images.Value[input[0] % 2], input.AsSpan(1))));
        var use = input[0] / 2 % 4;
        var isIntact = false;
        try
        {
            using var database = BboltDatabase.Open(disk, Path, use == 3 ? Writable : ReadOnly);
            isIntact = use >= 2 && database.Check().Count == 0;
            if (use == 3)
            {
                Write(database);
                Expect(!isIntact || database.Check().Count == 0);
            }
            else
            {
                Read(database, isForward: use != 1, isIntact);
            }

            return true;
        }
        catch (CorruptionException) when (!isIntact)
        {
            return false;
        }
    }

    private static void Read(BboltDatabase database, bool isForward, bool isIntact)
    {
        using var transaction = database.BeginRead();
        foreach (var name in transaction.BucketNames())
        {
            if (!transaction.TryGetBucket(name, out var bucket))
            {
                Expect(!isIntact);
                continue;
            }

            var cursor = bucket.Cursor();
            var previous = ReadOnlySpan<byte>.Empty;
            for (var isOn = isForward ? cursor.First() : cursor.Last(); isOn; isOn = isForward ? cursor.Next() : cursor.Previous())
            {
                var value = cursor.Value;
                if (isIntact && !cursor.IsBucket)
                {
                    Expect(previous.IsEmpty || previous.SequenceCompareTo(cursor.Key) < 0);
                    Expect(bucket.TryGet(cursor.Key, out var found) && found.SequenceEqual(value));
                }

                previous = cursor.Key;
            }

            cursor.Seek([3]);
        }
    }

    private static void Write(BboltDatabase database)
    {
        using var transaction = database.BeginWrite();
        if (transaction.Bucket("key"u8) is { } keys)
        {
            keys.Delete([1]);
            keys.Put([9], "new"u8);
        }

        transaction.DeleteBucket("meta"u8);
        transaction.Commit();
    }

    private static byte[] Damaged(byte[] intact, ReadOnlySpan<byte> changes)
    {
        var image = intact.AsSpan().ToArray();
        for (; changes is [var page, var offset, var value, ..]; changes = changes[3..])
        {
            // Most values of the first byte select the start of a page, where its structure is.
            var quarter = page < 208 ? 0 : (page / 16) - 12;
            image[(page % 16 % (image.Length / PageBytes) * PageBytes) + (quarter * 256) + offset] = value;
        }

        for (var page = 0; page < 2; page++)
        {
            // FNV-1a.
            var meta = image.AsSpan(page * PageBytes);
            var hash = 0xCBF29CE484222325;
            foreach (var b in meta[PageFormat.HeaderBytes..MetaChecksumOffset])
            {
                hash = (hash ^ b) * 0x100000001B3;
            }

            BinaryPrimitives.WriteUInt64LittleEndian(meta[MetaChecksumOffset..], hash);
        }

        return image;
    }

    // A branch with leaves, a leaf with an overflow page, and an inline bucket.
    private static byte[] Image()
    {
        var file = new ArrayFile(Path, []);
        using var database = BboltDatabase.Open(new ArrayDisk(file), Path, Writable);
        using (var transaction = database.BeginWrite())
        {
            var keys = transaction.CreateBucket("key"u8);
            for (byte key = 1; key <= 7; key++)
            {
                keys.Put([key], new byte[key == 7 ? 1100 : 300]);
            }

            transaction.CreateBucket("meta"u8).Put("term"u8, [1]);
            transaction.Commit();
        }

        return file.Slice(0, (int)database.SizeBytes).ToArray();
    }

    // Appends the list of free pages that Go's bbolt may write. The two first pages of a new database are free by now.
    private static byte[] WithFreelist(byte[] image)
    {
        var meta = MetaReader.Read(new ArrayFile(Path, image)).Active;
        var list = new byte[PageBytes];
        PageFormat.WriteHeader(list, meta.HighWaterMark, PageFormat.FreelistFlag, count: 2, overflow: 0);
        list[PageFormat.HeaderBytes] = 2;
        list[PageFormat.HeaderBytes + sizeof(ulong)] = 3;
        var page = MetaPages.PageOf(meta.TxId);
        (meta with { Freelist = meta.HighWaterMark, HighWaterMark = meta.HighWaterMark + 1 })
            .Write(image.AsSpan(page * PageBytes, PageBytes), (ulong)page);
        return [.. image, .. list];
    }
}
