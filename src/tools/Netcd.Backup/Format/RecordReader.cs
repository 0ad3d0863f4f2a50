using Netcd.Base.Protobuf;

namespace Netcd.Backup.Format;

/// <summary>
/// Reads the records of a segment, and checks that it has exactly the revisions in its name. Every method throws
/// <see cref="DamagedFileException"/> if not.
/// </summary>
public ref struct RecordReader(ChangesName name, ReadOnlySpan<byte> records)
{
    // The year 9000. Later times would overflow in sums.
    private const long MicrosecondsMax = 221_845_392_000_000_000;

    private ProtoReader _reader = new(records);

    public RecordKind Kind { get; private set; }

    /// <summary>The body of the current record.</summary>
    public ReadOnlySpan<byte> Body { get; private set; }

    /// <summary>The revision that began last; before the first, the one before the segment.</summary>
    public RevisionStart Start { get; private set; } = new(name.First - 1, default, default);

    /// <summary>The position of the current change within its revision.</summary>
    public int Sub { get; private set; } = -1;

    /// <summary>The current record, if it is <see cref="RecordKind.Leases"/>.</summary>
    public LeaseChange? Leases { get; private set; }

    /// <summary>The current record, if it is <see cref="RecordKind.LeaseTtl"/>.</summary>
    public GrantedLease Lease { get; private set; }

    private readonly bool HasBegun => Start.Revision >= name.First;

    public bool MoveNext()
    {
        try
        {
            if (!_reader.TryReadTag(out var field, out var wireType))
            {
                Require(Start.Revision == name.Last && (!HasBegun || Sub >= 0), "ends before its last revision");
                return false;
            }

            Kind = (RecordKind)field;
            Body = _reader.ReadBytes(wireType);
            Decode(new ProtoReader(Body));
            return true;
        }
        catch (ProtoException problem)
        {
            throw new DamagedFileException(name.ToString(), $"has a damaged record: {problem.Message}", problem);
        }
    }

    private static DateTimeOffset Time(long microseconds) => microseconds is >= 0 and <= MicrosecondsMax
        ? DateTimeOffset.UnixEpoch.AddTicks(microseconds * TimeSpan.TicksPerMicrosecond)
        : throw new ProtoException("a time is out of range");

    private static long Number(ref ProtoReader body) => (long)body.ReadVarint();

    private static LeaseChange ReadLeases(ProtoReader body)
    {
        var since = new ClusterMoment(Number(ref body), Time(Number(ref body)));
        var until = new ClusterMoment(Number(ref body), Time(Number(ref body)));
        var isComplete = Number(ref body) != 0;
        List<GrantedLease> granted = [];
        for (var count = Number(ref body); count > 0; count--)
        {
            granted.Add(new GrantedLease(Number(ref body), Number(ref body)));
        }

        List<long> revoked = [];
        while (body.HasMore)
        {
            revoked.Add(Number(ref body));
        }

        return new LeaseChange(since, until, isComplete, granted, revoked);
    }

    private void Decode(ProtoReader body)
    {
        switch (Kind)
        {
            case RecordKind.Revision:
                var (revision, time) = (Number(ref body), Number(ref body));
                Require(
                    revision == Start.Revision + 1 && revision <= name.Last && (!HasBegun || Sub >= 0),
                    "has revisions out of order");
                Start = new RevisionStart(revision, Time(time), Time(time - Number(ref body)));
                Sub = -1;
                break;
            case RecordKind.Put or RecordKind.Deletion:
                Require(HasBegun, "has a change without a revision");
                Sub++;
                break;
            case RecordKind.Leases:
                Leases = ReadLeases(body);
                break;
            case RecordKind.LeaseTtl:
                Lease = new GrantedLease(Number(ref body), Number(ref body));
                break;
            default:
                throw new ProtoException($"its kind {(int)Kind} is unknown");
        }
    }

    private readonly void Require(bool condition, string problem)
    {
        if (!condition)
        {
            throw new DamagedFileException(name.ToString(), problem);
        }
    }
}
