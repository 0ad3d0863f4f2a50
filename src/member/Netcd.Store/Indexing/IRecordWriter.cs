namespace Netcd.Store.Indexing;

/// <summary>Stores the record of a change while the index records it, which needs its checksum.</summary>
public interface IRecordWriter
{
    /// <summary>Stores the record, and returns its checksum. Both numbers are 0 for a deletion.</summary>
    uint Write(long createRevision, long version);
}
