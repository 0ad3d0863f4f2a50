using System.Buffers;
using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Store.Indexing;

namespace Netcd.Store.Mvcc;

/// <summary>
/// Sorts the revisions that a compaction has dropped from the index, until it deletes their records. The compaction
/// gate guards it.
/// </summary>
/// <remarks>
/// The index drops revisions in the order in which they were superseded. Deleted in that order, a leaf of the file
/// would be rewritten by one commit after the other, with all its large values, and the copies would grow the file.
/// Ascending order also leaves no gap in a key's history: at startup, etcd reads version and create revision from a
/// key's first record only, and counts from there.
/// Each slice of the index is kept as a run of varints: distance to the previous main revision, then 2 * sub revision +
/// tombstone, and the checksum. That takes about 8 bytes for a revision, for which the index has freed 56.
/// A hash skips the records that wait here, and a start finds them again.
/// </remarks>
internal sealed class DeadRevisions
{
    private const int RevisionBytesMax = 25;

    // By their first revision. None is empty.
    private readonly PriorityQueue<Run, Revision> _runs = new();

    public bool IsEmpty => _runs.Count == 0;

    /// <summary>The lowest revision. There must be one.</summary>
    public RemovedRevision First => _runs.Peek().First;

    public void Add(ReadOnlySpan<RemovedRevision> ascending)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(ascending.Length * RevisionBytesMax);
        var writer = new ProtoWriter(buffer);
        var previous = default(Revision);
        foreach (var (revision, isTombstone, checksum) in ascending)
        {
            Invariant.Check(previous <= revision, $"dead revision {revision} follows {previous}");
            writer.Varint((ulong)(revision.Main - previous.Main));
            writer.Varint(((ulong)revision.Sub << 1) | (isTombstone ? 1UL : 0));
            writer.Varint(checksum);
            previous = revision;
        }

        var run = new Run(buffer[..writer.Position]);
        ArrayPool<byte>.Shared.Return(buffer);
        if (run.MoveNext())
        {
            _runs.Enqueue(run, run.First.Revision);
        }
    }

    /// <summary>Removes the lowest revisions, and returns their number.</summary>
    public int Take(Span<RemovedRevision> ascending)
    {
        var count = 0;
        while (count < ascending.Length && _runs.TryPeek(out var run, out _))
        {
            ascending[count++] = run.First;
            _ = run.MoveNext() ? _runs.DequeueEnqueue(run, run.First.Revision) : _runs.Dequeue();
        }

        return count;
    }

    public void CopyTo(HashSet<Revision> revisions)
    {
        foreach (var (run, _) in _runs.UnorderedItems)
        {
            var rest = run.Copy();
            do
            {
                revisions.Add(rest.First.Revision);
            }
            while (rest.MoveNext());
        }
    }

    private sealed class Run(byte[] bytes)
    {
        private int _offset;

        public RemovedRevision First { get; private set; }

        public Run Copy() => new(bytes) { _offset = _offset, First = First };

        public bool MoveNext()
        {
            if (_offset == bytes.Length)
            {
                return false;
            }

            var reader = new ProtoReader(bytes.AsSpan(_offset));
            var (main, sub) = (First.Revision.Main + (long)reader.ReadVarint(), reader.ReadVarint());
            First = new RemovedRevision(
                new Revision(main, (long)(sub >> 1)), IsTombstone: (sub & 1) == 1, (uint)reader.ReadVarint());
            _offset += reader.Position;
            return true;
        }
    }
}
