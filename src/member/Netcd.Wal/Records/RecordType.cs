namespace Netcd.Wal.Records;

/// <summary>The kind of a WAL record (walpb.Record.type).</summary>
internal enum RecordType
{
    Metadata = 1,
    Entry = 2,
    State = 3,

    /// <summary>The checksum so far, at the beginning of a segment. Has no data.</summary>
    Crc = 4,
    Snapshot = 5,
}
