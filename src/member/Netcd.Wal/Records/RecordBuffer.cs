using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Base.Records;
using Netcd.Base.TestBuilds;

namespace Netcd.Wal.Records;

/// <summary>
/// A batch of encoded records that is written by one call. It continues the checksum chain: each record's crc also
/// covers the data of all records before it. Reused for every batch, so it allocates only while it grows.
/// </summary>
internal sealed class RecordBuffer(uint crc)
{
    // Enough for a batch of small entries. A buffer that held large ones is released after use.
    private static int WalBufferBytes => Knob.Of(256 * 1024, least: 64);
    private static int WalBufferKeptBytesMax => Knob.Of(4 * 1024 * 1024, least: 64);

    // Tag and value of the type, tag of the crc, a crc of five bytes (15 of 16 are), tag of the data.
    private const int HeadBytes = 2 + 1 + CrcBytesMax + 1;
    private const int CrcBytesMax = 5;

    private byte[] _bytes = new byte[WalBufferBytes];

    internal uint Crc { get; private set; } = crc;

    internal int Length { get; private set; }

    internal ReadOnlySpan<byte> Written => _bytes.AsSpan(0, Length);

    internal void Clear()
    {
        Length = 0;
        if (_bytes.Length > Math.Max(WalBufferKeptBytesMax, WalBufferBytes))
        {
            _bytes = new byte[WalBufferBytes];
        }
    }

    /// <summary>Adds the first record of a segment, which holds the checksum so far.</summary>
    internal void AddCrc()
    {
        Invariant.Check(Length == 0, $"records of the previous segment are still in the buffer");
        var record = Reserve(16);
        var writer = new ProtoWriter(record);
        writer.RequiredUInt64(1, (ulong)RecordType.Crc);
        writer.RequiredUInt64(2, Crc);
        Finish(writer.Position);
    }

    internal void AddMetadata(ReadOnlySpan<byte> metadata)
    {
        metadata.CopyTo(ReserveData(metadata.Length));
        FinishData(RecordType.Metadata, metadata.Length);
    }

    internal void Add(in Entry entry)
    {
        var length = RecordCodec.Size(entry);
        var writer = new ProtoWriter(ReserveData(length));
        RecordCodec.Write(ref writer, entry);
        Invariant.Check(writer.Position == length);
        FinishData(RecordType.Entry, length);
    }

    internal void Add(in HardState state)
    {
        var length = RecordCodec.Size(state);
        var writer = new ProtoWriter(ReserveData(length));
        RecordCodec.Write(ref writer, state);
        Invariant.Check(writer.Position == length);
        FinishData(RecordType.State, length);
    }

    internal void Add(WalSnapshot snapshot)
    {
        var length = WalSnapshotCodec.Size(snapshot);
        var writer = new ProtoWriter(ReserveData(length));
        WalSnapshotCodec.Write(ref writer, snapshot);
        Invariant.Check(writer.Position == length);
        FinishData(RecordType.Snapshot, length);
    }

    // Places the data where it belongs if the crc takes five bytes, because the crc is known only afterwards.
    private Span<byte> ReserveData(int length)
    {
        var head = HeadBytes + ProtoSize.Varint((ulong)length);
        return Reserve(head + length).Slice(head, length);
    }

    private void FinishData(RecordType type, int length)
    {
        var head = HeadBytes + ProtoSize.Varint((ulong)length);
        var record = _bytes.AsSpan(Length + Frame.HeaderBytes);
        Crc = Crc32C.Update(Crc, record.Slice(head, length));
        var shorter = CrcBytesMax - ProtoSize.Varint(Crc);
        if (shorter > 0)
        {
            record.Slice(head, length).CopyTo(record[(head - shorter)..]);
        }

        var writer = new ProtoWriter(record);
        writer.RequiredUInt64(1, (ulong)type);
        writer.RequiredUInt64(2, Crc);
        writer.DelimitedHeader(3, length);
        Invariant.Check(writer.Position == head - shorter);
        Finish(writer.Position + length);
    }

    private Span<byte> Reserve(int recordBytes)
    {
        var needed = Length + Frame.HeaderBytes + recordBytes + 7;
        if (needed > _bytes.Length)
        {
            Array.Resize(ref _bytes, Math.Max(needed, _bytes.Length * 2));
        }

        return _bytes.AsSpan(Length + Frame.HeaderBytes, recordBytes);
    }

    private void Finish(int recordBytes)
    {
        var (lengthField, padding) = (Frame.LengthField(recordBytes), Frame.Padding(recordBytes));
        Invariant.Check(lengthField != 0, $"an empty record would end the segment for a reader");
        Invariant.Check(Frame.Parse(lengthField) == (recordBytes, padding));
        BinaryPrimitives.WriteUInt64LittleEndian(_bytes.AsSpan(Length), lengthField);
        _bytes.AsSpan(Length + Frame.HeaderBytes + recordBytes, padding).Clear();
        Length += Frame.HeaderBytes + recordBytes + padding;

        // The offset in the file may still be unaligned, because the reader accepts any padding.
        Invariant.Check(Length % Frame.HeaderBytes == 0);
    }
}
