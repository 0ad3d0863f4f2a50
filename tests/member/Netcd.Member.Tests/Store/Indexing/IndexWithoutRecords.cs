using Netcd.Base;
using Netcd.Store.Indexing;

namespace Netcd.Store.Tests;

/// <summary>Changes an index that has no backend, so that all checksums are zero.</summary>
internal static class IndexWithoutRecords
{
    public static PutOutcome Put(this KeyIndex index, ReadOnlySpan<byte> key, Revision revision)
    {
        var record = default(NoRecord);
        return index.Put(key, revision, ref record);
    }

    public static bool TryTombstone(this KeyIndex index, ReadOnlySpan<byte> key, Revision revision, out IndexEntry previous)
    {
        var record = default(NoRecord);
        return index.TryTombstone(key, revision, ref record, out previous);
    }

    public static void Restore(this KeyIndex index, ReadOnlySpan<byte> key, Revision revision, bool isTombstone, long createRevision, long version) =>
        index.Restore(key, revision, isTombstone, createRevision, version, checksum: 0);

    private readonly struct NoRecord : IRecordWriter
    {
        public uint Write(long createRevision, long version) => 0;
    }
}
