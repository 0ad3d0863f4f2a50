using Netcd.Base;
using Netcd.Store.Schema;

namespace Netcd.Store.Checksums;

/// <summary>Sums up the records that a scan reads.</summary>
/// <param name="known">Damaged records, which count with the checksums that they had.</param>
internal sealed class RecordTally(IReadOnlyList<DamagedRecord>? known)
{
    private readonly Dictionary<(long Revision, uint Found), uint>? _expected = known is { Count: > 0 }
        ? known.DistinctBy(static one => (one.Revision, one.Found))
            .ToDictionary(static one => (one.Revision, one.Found), static one => one.Expected)
        : null;

    public RecordDigest Digest { get; private set; }

    /// <summary>Whether it has met one of the known records.</summary>
    public bool HasKnownDamage { get; private set; }

    /// <summary>Adds a record with the checksum of its bytes, and returns the checksum that it should have.</summary>
    public uint Add(Revision revision, bool isTombstone, uint checksum, in StoredKeyValue record)
    {
        if (_expected is not null && _expected.TryGetValue((revision.Main, checksum), out var expected))
        {
            (checksum, HasKnownDamage) = (expected, true);
        }

        Digest += RecordDigest.Of(revision, isTombstone, checksum, record);
        return checksum;
    }

    /// <summary>Whether the records are those of a digest, apart from the values of known ones.</summary>
    public bool Matches(RecordDigest expected) => HasKnownDamage ? Digest == expected : Digest.Matches(expected);
}
