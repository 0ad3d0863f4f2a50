using Netcd.Base.TestBuilds;
using Netcd.Store.Indexing;

namespace Netcd.Store.Storage;

/// <summary>
/// Reuses the fixed-size segments of <see cref="RevisionBuffer"/>, so that steady writes allocate nothing, and one list
/// of deletions. The pool is limited; the garbage collector takes the rest. Thread safe.
/// </summary>
internal sealed class SegmentPool
{
    /// <summary>The background loop commits before a compaction has made this many deletions.</summary>
    public const int DeletesKeptMax = 64 * 1024;

    private readonly Lock _lock = new();
    private readonly Stack<byte[]> _free = new();
    private readonly int _freeMax;
    private List<RemovedRevision>? _deletes;

    public SegmentPool(long freeBytesMax) => _freeMax = (int)(freeBytesMax / SegmentSizeBytes);

    /// <summary>Large enough that few values need a segment of their own, small enough for an idle member.</summary>
    public static int SegmentSizeBytes => Knob.Of(256 * 1024, least: 64, name: "RevisionSegmentBytes");

    public byte[] Rent()
    {
        lock (_lock)
        {
            if (_free.TryPop(out var segment))
            {
                return segment;
            }
        }

        return GC.AllocateUninitializedArray<byte>(SegmentSizeBytes);
    }

    public List<RemovedRevision> RentDeletes() => Interlocked.Exchange(ref _deletes, null) ?? [];

    public void Return(List<RemovedRevision> deletes)
    {
        if (deletes.Capacity <= DeletesKeptMax)
        {
            deletes.Clear();
            Volatile.Write(ref _deletes, deletes);
        }
    }

    public void Return(byte[] segment)
    {
        if (segment.Length != SegmentSizeBytes)
        {
            return;
        }

        lock (_lock)
        {
            if (_free.Count < _freeMax)
            {
                _free.Push(segment);
            }
        }
    }
}
