using System.Buffers;
using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Base.Records;
using Netcd.Fuzzing.Files;
using Netcd.Wal;
using Netcd.Wal.Records;
using Netcd.Wal.Segments;

namespace Netcd.Fuzzing.Targets;

/// <summary>
/// A log of one or two segments. The first byte selects the snapshot from which to read. Pieces of type, length and data
/// follow. A piece becomes a record with a correct frame and checksum, unless it is <see cref="Raw"/> or <see cref="Cut"/>.
/// </summary>
internal sealed class WalTarget() : FuzzTarget("wal", inputBytesMax: 192)
{
    // The data goes into the segment as it is.
    private const byte Raw = 0;

    // The second segment begins.
    private const byte Cut = 7;

    private readonly ArrayBufferWriter<byte> _segment = new();
    private readonly Lazy<string[]> _paths = new(() =>
        [$"/wal/{new SegmentName(0, LogIndex.Zero)}", $"/wal/{new SegmentName(1, new LogIndex(4))}"]);

    public override IEnumerable<byte[]> Seeds()
    {
        var records = new RecordBuffer(crc: 0);
        records.AddCrc();
        records.AddMetadata("id"u8);
        records.Add(WalSnapshot.Start);
        foreach (var entry in SeedMessages.Entries)
        {
            records.Add(entry);
        }

        records.Add(new HardState(new Term(2), new MemberId(1), new LogIndex(3)));
        records.Add(new WalSnapshot(new LogIndex(2), new Term(1), new ConfState { Voters = [new(1)] }));
        var segment = records.Written.ToArray();
        yield return [0, Raw, (byte)segment.Length, .. segment];

        List<byte> pieces = [];
        var reader = new SegmentReader(new ArrayFile("seed", segment), isLast: true, crc: 0);
        while (reader.Next() == RecordStep.Record)
        {
            pieces.AddRange([(byte)reader.Type, (byte)reader.Data.Length, .. reader.Data]);
        }

        yield return [0, .. pieces];
        yield return [2, .. pieces, Cut, 0, .. pieces];
    }

    protected override bool Run(byte[] input)
    {
        var disk = new ArrayDisk(Segments(input.AsSpan(1)));
        var start = new WalSnapshot(new LogIndex(input[0] % 4UL), new Term(input[0] % 4 == 0 ? 0UL : 1UL));
        WalContent content;
        try
        {
            content = WriteAheadLog.Read(disk, "/wal", start);
        }
        catch (CorruptionException)
        {
            return false;
        }

        for (var i = 0; i < content.Entries.Count; i++)
        {
            Expect(content.Entries[i].Index.Value == start.Index.Value + 1 + (ulong)i);
        }

        try
        {
            WriteAheadLog.ValidSnapshots(disk, "/wal", LogIndex.Zero, out var commit);
            Expect(commit == content.State.Commit);
            if (content.Entries is [.., var last])
            {
                var read = new EntryReader(disk, "/wal").Read(last.Index, new(last.Index.Value + 1), last.Term, 1);
                Expect(read is [var one] && (one.Index, one.Term) == (last.Index, last.Term));
            }

            return true;
        }
        catch (CorruptionException)
        {
            return false;
        }
    }

    private ArrayFile[] Segments(ReadOnlySpan<byte> pieces)
    {
        List<ArrayFile> files = [];
        uint crc = 0;
        _segment.ResetWrittenCount();
        while (pieces is [var first, var length, .. var rest])
        {
            var type = first % 8;
            var data = rest[..Math.Min(length, rest.Length)];
            pieces = rest[data.Length..];
            if (type == Raw)
            {
                _segment.Write(data);
            }
            else if (type != Cut)
            {
                crc = type == (int)RecordType.Crc ? crc : Crc32C.Update(crc, data);
                AddRecord(type, crc, data);
            }
            else if (files.Count == 0)
            {
                files.Add(new ArrayFile(_paths.Value[0], _segment.WrittenSpan.ToArray()));
                _segment.ResetWrittenCount();
            }
        }

        return [.. files, new ArrayFile(_paths.Value[files.Count], _segment.WrittenSpan.ToArray())];
    }

    private void AddRecord(int type, uint crc, ReadOnlySpan<byte> data)
    {
        var frame = _segment.GetSpan(data.Length + 32);
        var writer = new ProtoWriter(frame[Frame.HeaderBytes..]);
        writer.RequiredUInt64(1, (ulong)type);
        writer.RequiredUInt64(2, crc);
        writer.Bytes(3, data);
        BinaryPrimitives.WriteUInt64LittleEndian(frame, Frame.LengthField(writer.Position));
        writer.Raw(new byte[Frame.Padding(writer.Position)]);
        _segment.Advance(Frame.HeaderBytes + writer.Position);
    }
}
