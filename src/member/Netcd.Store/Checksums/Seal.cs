using System.Buffers.Binary;
using System.Text;
using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Store.Schema;

namespace Netcd.Store.Checksums;

/// <summary>
/// The digests of one committed state, which its meta page stores. A commit of another program erases them.
/// docs/formats/checksums.md has the bytes.
/// </summary>
/// <param name="Records">Of the records in bucket <c>key</c>.</param>
/// <param name="Appended">
/// Of all records that were added to it, including the deleted ones. A checkpoint stores this too, so the difference
/// checks the records that follow the checkpoint.
/// </param>
/// <param name="Outline">Of the buckets of a <see cref="DatabaseOutline"/>.</param>
/// <param name="Others">Of the buckets with leases, users and alarms.</param>
/// <param name="IsConfirmed">
/// False if the digests began with data of unknown soundness, until other members have shown the same.
/// </param>
internal sealed record Seal(RecordDigest Records, RecordDigest Appended, ulong Outline, ulong Others, bool IsConfirmed)
{
    private const int Numbers = 8;
    private const byte Unconfirmed = 1;
    private const byte Confirmed = 2;

    public static Seal Empty { get; } = new(default, default, 0, 0, IsConfirmed: false);

    /// <summary>Returns null if the last commit has stored none.</summary>
    public static Seal? Read(BboltDatabase database) => Decode(database.ReadNote());

    /// <summary>Returns null if the note of a commit is no seal.</summary>
    public static Seal? Decode(ReadOnlyMemory<byte> note)
    {
        ulong At(int index) => BinaryPrimitives.ReadUInt64LittleEndian(note.Span[(index * sizeof(ulong))..]);
        return !note.IsEmpty && note.Span[Numbers * sizeof(ulong)] is (Unconfirmed or Confirmed) and var state
            ? new Seal(new(At(0), At(1), At(2)), new(At(3), At(4), At(5)), At(6), At(7), state == Confirmed)
            : null;
    }

    /// <summary>Sums up the buckets of the outline, or the others. A missing bucket counts as empty.</summary>
    public static ulong SumOf(BboltReadTransaction transaction, bool ofOutline)
    {
        var sum = 0UL;
        for (var id = default(BucketId); (int)id < Buckets.Count; id++)
        {
            if (id != BucketId.Key && IsInOutline(id) == ofOutline
                && transaction.TryGetBucket(Buckets.NameOf(id), out var bucket))
            {
                var cursor = bucket.Cursor();
                for (var found = cursor.First(); found; found = cursor.Next())
                {
                    sum += RecordDigest.OfEntry(id, cursor.Key, cursor.Value);
                }
            }
        }

        return sum;
    }

    /// <summary>Returns the seal of a state with these records, whatever they are.</summary>
    public static Seal Of(BboltReadTransaction transaction, RecordDigest records, bool isConfirmed) =>
        new(records, records, SumOf(transaction, ofOutline: true), SumOf(transaction, ofOutline: false), isConfirmed);

    /// <summary>Adds to the sum that covers a bucket other than <c>key</c>.</summary>
    public Seal Plus(BucketId bucket, ulong change) =>
        IsInOutline(bucket) ? this with { Outline = Outline + change } : this with { Others = Others + change };

    public bool HasSameContent(Seal other) =>
        Records.Matches(other.Records) && (Outline, Others) == (other.Outline, other.Others);

    /// <exception cref="CorruptionException">The buckets of the outline, or the others, are damaged.</exception>
    public void Check(BboltReadTransaction transaction, bool ofOutline)
    {
        if (SumOf(transaction, ofOutline) != (ofOutline ? Outline : Others))
        {
            var names = Enum.GetValues<BucketId>().Where(id => id != BucketId.Key && IsInOutline(id) == ofOutline)
                .Select(static id => Encoding.ASCII.GetString(Buckets.NameOf(id)));
            throw new CorruptionException($"buckets {string.Join(", ", names)}", "they do not match their checksum");
        }
    }

    public byte[] Encode()
    {
        ReadOnlySpan<ulong> numbers =
        [
            Records.Plain, Records.Weighted, Records.Heads, Appended.Plain, Appended.Weighted, Appended.Heads,
            Outline, Others,
        ];
        var bytes = new byte[(Numbers * sizeof(ulong)) + 1];
        for (var i = 0; i < Numbers; i++)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(i * sizeof(ulong)), numbers[i]);
        }

        bytes[^1] = IsConfirmed ? Confirmed : Unconfirmed;
        return bytes;
    }

    public static bool IsInOutline(BucketId bucket) =>
        bucket is BucketId.Meta or BucketId.Cluster or BucketId.Members or BucketId.MembersRemoved;
}
