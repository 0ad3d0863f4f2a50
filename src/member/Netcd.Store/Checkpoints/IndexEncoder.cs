using System.Buffers;
using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Store.Checksums;
using Netcd.Store.Indexing;
using Netcd.Store.Leases;
using Netcd.Store.Opening;

namespace Netcd.Store.Checkpoints;

/// <summary>
/// Encodes an index as of one revision, block by block, while writes continue. The caller holds the compaction gate
/// during each call, and gives up once a compaction has begun.
/// </summary>
/// <remarks>
/// A key's lease is looked up when its turn comes, so it may be that of a later revision. A start reads the records
/// after the checkpoint, which set it again.
/// </remarks>
internal sealed class IndexEncoder : IDisposable
{
    // Ten numbers of ten bytes.
    private const int NumbersBytesMax = 100;

    private readonly OldRevisions _old;
    private readonly TombstoneQueue _tombstones;
    private readonly KeyCursor _keys;
    private readonly Lessor? _lessor;
    private readonly OrphanedKeys _orphans;
    private readonly ArrayBufferWriter<byte> _previousKey = new();
    private readonly long _revision;
    private readonly long _head;
    private readonly long _tail;
    private long _position;
    private HistoryChecksums.Cursor _history;
    private BlockKind _kind = BlockKind.OldRevisions;

    public IndexEncoder(KeyIndex index, Lessor? lessor, OrphanedKeys orphans, long revision)
    {
        (_old, _orphans, _revision) = (index.History.Old, orphans, revision);
        lock (index.History.Tree.Gate)
        {
            (_head, _position, _tail) = (_old.Head, _old.Head, _old.Tail);
            _tombstones = index.History.Tombstones.Copy();
        }

        // If there is no lease now, every key that had one has changed since the revision.
        _lessor = lessor is { Count: > 0 } ? lessor : null;
        _keys = index.OpenCursor([], [0], revision);
        _history = index.History.Checksums.Seek(default);
    }

    /// <summary>Fills the next block, and returns its kind.</summary>
    public BlockKind Fill(BlockWriter block)
    {
        var kind = _kind;
        while (kind != BlockKind.End && !block.IsFull)
        {
            var hasMore = kind switch
            {
                BlockKind.OldRevisions => AddOldRevision(block),
                BlockKind.Tombstones => AddTombstone(block),
                BlockKind.Keys => AddKey(block),
                _ => AddHistory(block),
            };
            if (!hasMore)
            {
                _kind++;
                break;
            }
        }

        return kind;
    }

    public void Dispose() => _keys.Dispose();

    private static void WriteChecksum(ref ProtoWriter writer, uint checksum)
    {
        Span<byte> bytes = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, checksum);
        writer.Raw(bytes);
    }

    private bool AddOldRevision(BlockWriter block)
    {
        if (_position == _tail || !_old.TryAt(_position++, out var entry) || entry.SupersededBy > _revision)
        {
            return false;
        }

        var writer = block.Reserve(NumbersBytesMax);
        WriteState(ref writer, entry.State);
        writer.Varint((ulong)(entry.SupersededBy - entry.Main));
        block.Add(writer);
        return true;
    }

    private bool AddTombstone(BlockWriter block)
    {
        if (!_tombstones.TryPeek(out var revision, out var key) || revision.Main > _revision)
        {
            return false;
        }

        var writer = block.Reserve(NumbersBytesMax + key.Length);
        writer.Varint((ulong)(_revision - revision.Main));
        writer.Varint((ulong)revision.Sub);
        WriteChecksum(ref writer, _tombstones.FirstChecksum);
        WriteKey(ref writer, key);
        block.Add(writer);
        _tombstones.Dequeue();
        return true;
    }

    private bool AddKey(BlockWriter block)
    {
        if (!_keys.MoveToNextState(out var state))
        {
            return false;
        }

        var key = _keys.Key;
        var writer = block.Reserve(NumbersBytesMax + key.Length);
        WriteState(ref writer, state);
        WriteKey(ref writer, key);
        var lease = _lessor?.GetLease(key) ?? LeaseId.None;
        writer.Varint((ulong)(lease.IsNone ? _orphans.LeaseOf(key, state.Main) : lease).Value);
        block.Add(writer);
        return true;
    }

    // Adds one run.
    private bool AddHistory(BlockWriter block)
    {
        var (end, count) = (_history, 0);
        for (; end.IsOnRecord && end.Revision.Main <= _revision && (count == 0 || !end.BeginsRun); end.MoveNext())
        {
            count++;
        }

        if (count == 0)
        {
            return false;
        }

        var writer = block.Reserve(NumbersBytesMax + (count * sizeof(uint)));
        writer.Varint((ulong)(_revision - _history.Revision.Main));
        writer.Varint((ulong)_history.Revision.Sub);
        writer.Varint((ulong)(count * sizeof(uint)));
        for (; count > 0; count--, _history.MoveNext())
        {
            WriteChecksum(ref writer, _history.Word);
        }

        block.Add(writer);
        return true;
    }

    private void WriteState(ref ProtoWriter writer, in KeyState state)
    {
        writer.Varint((ulong)(_revision - state.Main));
        writer.Varint(((ulong)state.Sub << 1) | (state.IsTombstone ? 1UL : 0));
        writer.Varint(unchecked((ulong)(state.Main - state.CreateRevision)));
        writer.Varint(unchecked((ulong)state.Version));
        writer.Varint((ulong)Math.Max(0, state.Older - _head + 1));
        WriteChecksum(ref writer, state.Checksum);
    }

    private void WriteKey(ref ProtoWriter writer, ReadOnlySpan<byte> key)
    {
        var shared = key.CommonPrefixLength(_previousKey.WrittenSpan);
        writer.Varint((ulong)shared);
        writer.Varint((ulong)(key.Length - shared));
        writer.Raw(key[shared..]);
        _previousKey.ResetWrittenCount();
        _previousKey.Write(key);
    }
}
