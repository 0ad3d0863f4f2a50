using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Store.Indexing;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.Store.Mvcc;

/// <summary>Appends the record of a put or a deletion to the backend, once the index has its numbers.</summary>
[StructLayout(LayoutKind.Auto)]
internal ref struct NewRecord(
    Backend backend, Revision revision, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, LeaseId lease) : IRecordWriter
{
    private readonly ReadOnlySpan<byte> _key = key;
    private readonly ReadOnlySpan<byte> _value = value;

    /// <summary>The record, after <see cref="Write"/>.</summary>
    public Span<byte> Stored { get; private set; }

    public uint Write(long createRevision, long version)
    {
        if (createRevision == 0 && version == 0)
        {
            Stored = backend.AppendRevision(revision, tombstone: true, StoredKeyValue.SizeOfTombstone(_key.Length));
            StoredKeyValue.WriteTombstone(Stored, _key);
        }
        else
        {
            var numbers = new KeyVersion(createRevision, revision.Main, version);
            var length = StoredKeyValue.SizeOf(_key.Length, _value.Length, numbers, lease);
            Stored = backend.AppendRevision(revision, tombstone: false, length);
            StoredKeyValue.Write(Stored, _key, _value, numbers, lease);
        }

        return backend.CompleteRevision();
    }
}
