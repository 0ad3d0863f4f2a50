using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Bbolt.Free;
using Netcd.Bbolt.Pages;

namespace Netcd.Bbolt.Stamps;

/// <summary>
/// What a commit may write behind the body of its meta page. bbolt writes zeros there, so a stamp proves that no other
/// program has committed since. See docs/formats/index-checkpoint.md.
/// <code>
/// 80 "ncs" | 83 version 2 | 84 CRC-32C of bytes 16 to 83, and 88 to the end of the list | 88 tag 16
/// 104 bytes in a chunk 4 | 108 chunks 4 | 112 note 72 | 184 for each chunk: first page 4, CRC-32C 4
/// </code>
/// </summary>
/// <param name="Tag">The caller's value. If it is zero, there are no chunks.</param>
/// <param name="ChunkBytes">The length of each chunk, a power of two.</param>
/// <param name="Chunks">The parts of the <see cref="UsedPageMap"/>.</param>
internal sealed record MetaStamp(UInt128 Tag, int ChunkBytes, MetaStamp.Chunk[] Chunks)
{
    public const int NoteBytes = 72;

    private const int MagicOffset = PageFormat.HeaderBytes + Meta.BodyBytes;
    private const int ChecksumOffset = 84;
    private const int TagOffset = 88;
    private const int ChunkBytesOffset = 104;
    private const int CountOffset = 108;
    private const int NoteOffset = 112;
    private const int ListOffset = NoteOffset + NoteBytes;
    private const int EntryBytes = 8;

    /// <summary>A stamp without a tag, for a commit that has only a note.</summary>
    public static MetaStamp Untagged { get; } = new(0, sizeof(ulong), []);

    /// <summary>See <see cref="BboltWriteTransaction.Note"/>.</summary>
    public ReadOnlyMemory<byte> Note { get; init; }

    private static ReadOnlySpan<byte> MagicAndVersion => "ncs\x02"u8;

    public static int ChunksMax(int pageSizeBytes) => (pageSizeBytes - ListOffset) / EntryBytes;

    /// <summary>Returns null unless the page has a whole stamp of this version that was made for its body.</summary>
    public static MetaStamp? TryRead(ReadOnlySpan<byte> page)
    {
        var count = BinaryPrimitives.ReadUInt32LittleEndian(page[CountOffset..]);
        var chunkBytes = BinaryPrimitives.ReadInt32LittleEndian(page[ChunkBytesOffset..]);
        if (!page[MagicOffset..].StartsWith(MagicAndVersion) || count > ChunksMax(page.Length)
            || BinaryPrimitives.ReadUInt32LittleEndian(page[ChecksumOffset..]) != Checksum(page, (int)count)
            || chunkBytes < sizeof(ulong) || !BitOperations.IsPow2(chunkBytes))
        {
            return null;
        }

        var chunks = new Chunk[count];
        for (var i = 0; i < chunks.Length; i++)
        {
            var entry = page[(ListOffset + (i * EntryBytes))..];
            chunks[i] = new Chunk(
                BinaryPrimitives.ReadInt32LittleEndian(entry), BinaryPrimitives.ReadUInt32LittleEndian(entry[4..]));
        }

        return new MetaStamp(BinaryPrimitives.ReadUInt128LittleEndian(page[TagOffset..]), chunkBytes, chunks)
        {
            Note = page[NoteOffset..ListOffset].ToArray(),
        };
    }

    /// <summary>Adds this to a page whose meta is written.</summary>
    public void Write(Span<byte> page)
    {
        MagicAndVersion.CopyTo(page[MagicOffset..]);
        BinaryPrimitives.WriteUInt128LittleEndian(page[TagOffset..], Tag);
        BinaryPrimitives.WriteInt32LittleEndian(page[ChunkBytesOffset..], ChunkBytes);
        BinaryPrimitives.WriteInt32LittleEndian(page[CountOffset..], Chunks.Length);
        Note.Span.CopyTo(page[NoteOffset..ListOffset]);
        for (var i = 0; i < Chunks.Length; i++)
        {
            var entry = page[(ListOffset + (i * EntryBytes))..];
            BinaryPrimitives.WriteInt32LittleEndian(entry, Chunks[i].Page);
            BinaryPrimitives.WriteUInt32LittleEndian(entry[4..], Chunks[i].Checksum);
        }

        BinaryPrimitives.WriteUInt32LittleEndian(page[ChecksumOffset..], Checksum(page, Chunks.Length));
    }

    public PageSpan PagesOf(Chunk chunk, int pageSizeBytes) => new(chunk.Page, Math.Max(1, ChunkBytes / pageSizeBytes));

    private static uint Checksum(ReadOnlySpan<byte> page, int chunks) => Crc32C.Update(
        Crc32C.Update(0, page[PageFormat.HeaderBytes..ChecksumOffset]),
        page[TagOffset..(ListOffset + (chunks * EntryBytes))]);

    [StructLayout(LayoutKind.Auto)]
    internal readonly record struct Chunk(int Page, uint Checksum);
}
