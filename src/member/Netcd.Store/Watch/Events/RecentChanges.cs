using Netcd.Base;
using Netcd.Base.Buffers;
using Netcd.Base.TestBuilds;

namespace Netcd.Store.Watch.Events;

/// <summary>
/// Changes on their way from the applier to the notifier: a queue with one writer and one reader, which never wait for
/// each other.
/// </summary>
/// <remarks>
/// The queue is limited. If nobody wants a change, or if the queue is full, the change is only marked as skipped, by
/// its revision. The notifier then reads it from history instead.
/// <para>
/// A compaction removes nothing before the notifier has read it. If a leader's snapshot lacks such revisions, the
/// watchers are canceled as compacted.
/// </para>
/// </remarks>
internal sealed class RecentChanges
{
    private readonly int _bytesMax;

    // Written by the applier only.
    private Segment _tail;
    private long _skippedThrough;

    // Moved by the notifier only.
    private Segment _head;
    private int _read;

    // Changed by both sides, with interlocked operations: bytes of the segments that the notifier has not left yet.
    private long _heldBytes;

    public RecentChanges(int bytesMax)
    {
        _bytesMax = bytesMax;
        _tail = _head = new Segment(0);
    }

    /// <summary>
    /// Main revision of the last change that is not in the queue. All changes before it may be missing as well.
    /// </summary>
    public long SkippedThrough => Volatile.Read(ref _skippedThrough);

    /// <summary>Applier: marks a change as missing, before its revision is announced.</summary>
    public void Skip(long main) => Volatile.Write(ref _skippedThrough, main);

    /// <summary>Applier: adds a change, or skips it if the queue is full.</summary>
    public void Append(Revision revision, bool isTombstone, ReadOnlySpan<byte> storedKeyValue)
    {
        if (_tail.TryAppend(revision, isTombstone, storedKeyValue))
        {
            return;
        }

        if (Volatile.Read(ref _heldBytes) > _bytesMax)
        {
            Skip(revision.Main);
            return;
        }

        var next = new Segment(Math.Max(Segment.RecentSegmentBytes, storedKeyValue.Length));
        Interlocked.Add(ref _heldBytes, next.Length);
        Invariant.Check(next.TryAppend(revision, isTombstone, storedKeyValue));
        _tail.Link(next);
        _tail = next;
    }

    /// <summary>Notifier: returns the oldest change in the queue. The span is valid until <see cref="Take"/>.</summary>
    public bool TryPeek(out Revision revision, out bool isTombstone, out ReadOnlySpan<byte> storedKeyValue)
    {
        while (true)
        {
            // A segment with a successor is full, so its content is final.
            var next = _head.Next;
            if (_read < _head.Count)
            {
                _head.Read(_read, out revision, out isTombstone, out storedKeyValue);
                return true;
            }

            if (next is null)
            {
                break;
            }

            Interlocked.Add(ref _heldBytes, -_head.Length);
            _head.Release();
            _head = next;
            _read = 0;
        }

        revision = default;
        isTombstone = false;
        storedKeyValue = default;
        return false;
    }

    /// <summary>Notifier: removes the change that <see cref="TryPeek"/> returned.</summary>
    public void Take() => _read++;

    private sealed class Segment(int length)
    {
        public static int RecentSegmentBytes => Knob.Of(256 * 1024, least: 64);
        private static int RecentSegmentChanges => Knob.Of(1024, least: 1);

        private readonly byte[] _bytes = length == 0 ? [] : Pool.Rent<byte>(length);
        private readonly Change[] _changes = length == 0 ? [] : new Change[RecentSegmentChanges];
        private int _used;

        // Number of changes that the reader may see; written last.
        private int _count;
        private Segment? _next;

        public int Length => _bytes.Length;

        public int Count => Volatile.Read(ref _count);

        public Segment? Next => Volatile.Read(ref _next);

        public bool TryAppend(Revision revision, bool isTombstone, ReadOnlySpan<byte> storedKeyValue)
        {
            if (_count == _changes.Length || storedKeyValue.Length > _bytes.Length - _used)
            {
                return false;
            }

            storedKeyValue.CopyTo(_bytes.AsSpan(_used));
            _changes[_count] = new Change(revision, isTombstone, _used, storedKeyValue.Length);
            _used += storedKeyValue.Length;
            Volatile.Write(ref _count, _count + 1);
            return true;
        }

        public void Link(Segment next) => Volatile.Write(ref _next, next);

        public void Read(int index, out Revision revision, out bool isTombstone, out ReadOnlySpan<byte> storedKeyValue)
        {
            ref readonly var change = ref _changes[index];
            revision = change.Revision;
            isTombstone = change.IsTombstone;
            storedKeyValue = _bytes.AsSpan(change.Offset, change.Length);
        }

        public void Release()
        {
            if (_bytes.Length > 0)
            {
                Pool.Return(_bytes);
            }
        }
    }

    private readonly record struct Change(Revision Revision, bool IsTombstone, int Offset, int Length);
}
