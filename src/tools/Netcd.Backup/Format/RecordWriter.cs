using System.Buffers;
using Netcd.Base.Protobuf;

namespace Netcd.Backup.Format;

/// <summary>Collects the records of one segment. The bodies that are not etcd's are rows of varints.</summary>
public sealed class RecordWriter
{
    private const int VarintBytesMax = 10;

    private readonly ArrayBufferWriter<byte> _records = new();

    public ReadOnlyMemory<byte> Written => _records.WrittenMemory;

    public void Add(RevisionStart start) => AddNumbers(
        RecordKind.Revision,
        [start.Revision, Microseconds(start.Time), Microseconds(start.Time) - Microseconds(start.NotBefore)]);

    public void Add(GrantedLease lease) => AddNumbers(RecordKind.LeaseTtl, [lease.Id, lease.TtlSeconds]);

    public void Add(LeaseChange change) => AddNumbers(
        RecordKind.Leases,
        [
            change.Since.Revision, Microseconds(change.Since.Time), change.Until.Revision,
            Microseconds(change.Until.Time), change.IsComplete ? 1 : 0, change.Granted.Count,
            .. change.Granted.SelectMany(static lease => new[] { lease.Id, lease.TtlSeconds }), .. change.Revoked,
        ]);

    /// <summary>Adds a record, and returns its body for the caller to fill before the next call.</summary>
    public Span<byte> Add(RecordKind kind, int length)
    {
        var total = ProtoSize.Delimited((int)kind, length);
        var room = _records.GetSpan(total)[..total];
        new ProtoWriter(room).DelimitedHeader((int)kind, length);
        _records.Advance(total);
        return room[(total - length)..];
    }

    private static long Microseconds(DateTimeOffset time) =>
        (time - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;

    private void AddNumbers(RecordKind kind, ReadOnlySpan<long> numbers)
    {
        var body = numbers.Length <= 4
            ? stackalloc byte[4 * VarintBytesMax]
            : new byte[numbers.Length * VarintBytesMax];
        var writer = new ProtoWriter(body);
        foreach (var number in numbers)
        {
            writer.Varint((ulong)number);
        }

        body[..writer.Position].CopyTo(Add(kind, writer.Position));
    }
}
