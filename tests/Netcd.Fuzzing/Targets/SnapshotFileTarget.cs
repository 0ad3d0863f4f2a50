using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Base.Records;
using Netcd.Wal.Snapshots;

namespace Netcd.Fuzzing.Targets;

/// <summary>A .snap file. If the first byte is even, the rest is the file's data, and gets a correct checksum.</summary>
internal sealed class SnapshotFileTarget() : FuzzTarget("snapshot", inputBytesMax: 128)
{
    public override IEnumerable<byte[]> Seeds()
    {
        var file = SnapshotFileCodec.Encode(SeedMessages.Snapshot);
        return [[1, .. file], [0, .. file[^RecordCodec.Size(SeedMessages.Snapshot)..]]];
    }

    protected override bool Run(byte[] input)
    {
        Snapshot snapshot;
        try
        {
            snapshot = SnapshotFileCodec.Decode("snap", input[0] % 2 == 0 ? Seal(input.AsSpan(1)) : input.AsSpan(1));
        }
        catch (CorruptionException)
        {
            return false;
        }

        var again = SnapshotFileCodec.Decode("snap", SnapshotFileCodec.Encode(snapshot));
        Expect(again.Metadata == snapshot.Metadata && again.Data.Span.SequenceEqual(snapshot.Data.Span));
        return true;
    }

    private static ReadOnlySpan<byte> Seal(ReadOnlySpan<byte> data)
    {
        var file = new byte[data.Length + 16];
        var writer = new ProtoWriter(file);
        writer.RequiredUInt64(1, Crc32C.Update(0, data));
        writer.Delimited(2, data);
        return file.AsSpan(0, writer.Position);
    }
}
