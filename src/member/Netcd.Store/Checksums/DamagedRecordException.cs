using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.Store.Schema;

namespace Netcd.Store.Checksums;

/// <summary>A record of bucket <c>key</c> does not match its checksum. The message has no key and no value.</summary>
public sealed class DamagedRecordException : CorruptionException
{
    private const int KeyBytesMax = 512;

    private DamagedRecordException(DamagedRecord record, string key)
        : base("bucket key", $"the record of revision {record.Revision} does not match its checksum") =>
        (Record, Key) = (record, key);

    public DamagedRecord Record { get; }

    /// <summary>The key in quotes, as the damaged record has it.</summary>
    public string Key { get; }

    /// <summary>Returns an exception of this type, unless too little is left of the record to name it.</summary>
    /// <param name="stored">The record.</param>
    /// <param name="expected">Its checksum.</param>
    /// <param name="revision">Its main revision; null to take it from the record.</param>
    internal static CorruptionException Of(ReadOnlySpan<byte> stored, uint expected, long? revision = null)
    {
        var record = StoredKeyValue.ParseOrEmpty(stored);
        if (revision is null && record.ModRevision == 0)
        {
            return new CorruptionException("bucket key", "a record does not match its checksum, and cannot be decoded");
        }

        return new DamagedRecordException(
            new DamagedRecord(revision ?? record.ModRevision, Crc32C.Update(0, stored), expected),
            GoText.Quote(record.Key[..Math.Min(record.Key.Length, KeyBytesMax)]));
    }
}
