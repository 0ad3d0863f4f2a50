using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Store.Schema;

namespace Netcd.Store.Checksums;

/// <summary>
/// Sums over a set of records of bucket <c>key</c>. Records can be added and subtracted in any order, so a commit
/// updates the digest of the whole file without reading it. docs/formats/checksums.md defines the sums.
/// </summary>
/// <param name="Plain">The sum of the records' checksums.</param>
/// <param name="Weighted">The same, each multiplied with a hash of its revision.</param>
/// <param name="Heads">The sum of hashes over all but the values, which is what the index is built from.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct RecordDigest(ulong Plain, ulong Weighted, ulong Heads)
{
    public static RecordDigest operator +(RecordDigest left, RecordDigest right) =>
        new(left.Plain + right.Plain, left.Weighted + right.Weighted, left.Heads + right.Heads);

    public static RecordDigest operator -(RecordDigest left, RecordDigest right) =>
        new(left.Plain - right.Plain, left.Weighted - right.Weighted, left.Heads - right.Heads);

    public static RecordDigest Of(Revision revision, bool isTombstone, uint checksum, in StoredKeyValue record)
    {
        var (weight, term) = (WeightOf(revision, isTombstone), checksum + 1UL);
        var head = Mix(weight + Crc32C.Update(0, record.Key));
        head = Mix(Mix(head + (ulong)record.CreateRevision) + (ulong)record.Version) + (ulong)record.Lease.Value;
        return new RecordDigest(term, term * weight, Mix(head));
    }

    /// <summary>Does the same for bytes that may be damaged.</summary>
    public static RecordDigest Of(Revision revision, bool isTombstone, uint checksum, ReadOnlySpan<byte> stored) =>
        Of(revision, isTombstone, checksum, StoredKeyValue.ParseOrEmpty(stored));

    /// <summary>Returns the term of a record in another bucket.</summary>
    public static ulong OfEntry(BucketId bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        Mix(Mix(((ulong)bucket << 32) + Crc32C.Update(0, key)) + Crc32C.Update(0, value));

    /// <summary>
    /// Whether both are of the same records. <see cref="Heads"/> does not count: a deletion takes it from the file, so
    /// it stays wrong after a damaged record is gone.
    /// </summary>
    public bool Matches(RecordDigest other) => (Plain, Weighted) == (other.Plain, other.Weighted);

    /// <summary>For a difference of two digests: whether another checksum of this one record explains it.</summary>
    public bool PointsTo(Revision revision, bool isTombstone) =>
        Plain != 0 && Plain * WeightOf(revision, isTombstone) == Weighted;

    private static ulong WeightOf(Revision revision, bool isTombstone) =>
        Mix(Mix((ulong)revision.Main) + (2 * (ulong)revision.Sub) + (isTombstone ? 1UL : 0)) | 1;

    // The finalizer of splitmix64.
    private static ulong Mix(ulong value)
    {
        value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9;
        value = (value ^ (value >> 27)) * 0x94D049BB133111EB;
        return value ^ (value >> 31);
    }
}
