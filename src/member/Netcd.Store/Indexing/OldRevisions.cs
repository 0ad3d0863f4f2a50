using System.Numerics;
using Netcd.Base;
using Netcd.Base.TestBuilds;

namespace Netcd.Store.Indexing;

/// <summary>
/// Superseded revisions of all keys, in the order in which they were superseded. It is both the history for reads at
/// old revisions and the queue of revisions that the next compactions drop.
/// </summary>
/// <remarks>
/// Each entry points to the same key's previous entry. Compaction takes entries from the head and touches nothing else:
/// a pointer to a position before the head means that the history ends there. Example, after put a (2), put b (3), put
/// a (4), delete a (5), put b (6):
/// <code>
/// position  1: a@2 superseded by 4      leaf a: tombstone 5, older 2
///           2: a@4 superseded by 5, older 1
///           3: b@3 superseded by 6      leaf b: 6, older 3
/// compaction at 4 moves the head to 2
/// </code>
/// The second pointer of an entry skips entries as in a "skew-binary random access list" (Myers 1983): after two jumps
/// of equal length, the next entry jumps over both. The writer appends and drops; readers follow positions without a
/// lock, and check the head afterwards to see whether what they read was still there.
/// </remarks>
internal sealed class OldRevisions
{
    private readonly int _slabBits = BitOperations.Log2((uint)Knob.Of(4096, least: 2, name: "OldRevisionsPerSlab"));

    private SlabDirectory _directory = new(0, []);
    private OldRevision[]? _spare;

    // Positions begin at 1, because 0 means "none". Invariant: Head <= Tail. Both only grow.
    private long _head = 1;
    private long _tail = 1;

    /// <summary>First position that still exists.</summary>
    public long Head => Volatile.Read(ref _head);

    /// <summary>The position after the last entry. Writer only.</summary>
    public long Tail => _tail;

    public long AllocatedBytes => (long)_directory.Slabs.Length * SlabLength * 56;

    private int SlabLength => 1 << _slabBits;

    private int SlabMask => SlabLength - 1;

    /// <summary>Appends a revision that <paramref name="supersededBy"/> replaces; returns its position.</summary>
    public long Append(in KeyState state, long supersededBy)
    {
        var entry = new OldRevision
        {
            Main = state.Main,
            Sub = state.Sub,
            CreateRevision = state.CreateRevision,
            Version = state.IsTombstone ? OldRevision.Tombstone : state.Version,
            SupersededBy = supersededBy,
            Checksum = state.Checksum,
        };
        if (TryRead(state.Older, out var older))
        {
            entry.Older = state.Older;
            entry.Depth = older.Depth + 1;
            entry.JumpBack = _tail - JumpFrom(state.Older, older) is <= uint.MaxValue and var back ? (uint)back : 0;
        }

        var position = _tail;
        var directory = _directory;
        if ((position >> _slabBits) - directory.FirstSlab >= directory.Slabs.Length)
        {
            directory = AddSlab(position);
        }

        directory.Slabs[(position >> _slabBits) - directory.FirstSlab][position & SlabMask] = entry;
        _tail = position + 1;
        return position;
    }

    /// <summary>The entry at the head, if there is one. Writer only.</summary>
    public bool TryPeek(out OldRevision entry) => TryAt(_head, out entry);

    /// <summary>The entry at a position between head and tail. Writer only.</summary>
    public bool TryAt(long position, out OldRevision entry)
    {
        if (position == _tail)
        {
            entry = default;
            return false;
        }

        return TryRead(position, out entry);
    }

    /// <summary>Drops the entry at the head.</summary>
    public void Drop()
    {
        Invariant.Check(_head < _tail);
        Volatile.Write(ref _head, _head + 1);
        var directory = _directory;
        if (_head >> _slabBits > directory.FirstSlab)
        {
            _spare = directory.Slabs[0];
            Volatile.Write(ref _directory, new SlabDirectory(directory.FirstSlab + 1, directory.Slabs[1..]));
        }
    }

    /// <summary>
    /// Goes back from <paramref name="position"/> to the newest entry whose main revision is at most
    /// <paramref name="atRevision"/>. False if there is none or it is compacted. Thread safe.
    /// </summary>
    public bool TryFind(long position, long atRevision, out OldRevision entry)
    {
        while (TryRead(position, out entry))
        {
            if (entry.Main <= atRevision)
            {
                return true;
            }

            var jump = entry.JumpFrom(position);
            position = TryRead(jump, out var jumped) && jumped.Main > atRevision ? jump : entry.Older;
        }

        return false;
    }

    private bool TryRead(long position, out OldRevision entry)
    {
        var directory = Volatile.Read(ref _directory);
        var slab = (position >> _slabBits) - directory.FirstSlab;
        if (position == 0 || (ulong)slab >= (ulong)directory.Slabs.Length)
        {
            entry = default;
            return false;
        }

        entry = directory.Slabs[slab][position & SlabMask];

        // A slab is reused only after the head has left it. If the head is not past the position now, the entry read
        // above is the one that was written there.
        Volatile.ReadBarrier();
        return position >= Volatile.Read(ref _head);
    }

    private long JumpFrom(long position, OldRevision entry)
    {
        var first = entry.JumpFrom(position);
        if (TryRead(first, out var jump) && TryRead(jump.JumpFrom(first), out var next)
            && entry.Depth - jump.Depth == jump.Depth - next.Depth)
        {
            return jump.JumpFrom(first);
        }

        return position;
    }

    private SlabDirectory AddSlab(long position)
    {
        var old = _directory;
        var slab = _spare ?? new OldRevision[SlabLength];
        _spare = null;
        var directory = old.Slabs.Length == 0
            ? new SlabDirectory(position >> _slabBits, [slab])
            : new SlabDirectory(old.FirstSlab, [.. old.Slabs, slab]);
        Volatile.Write(ref _directory, directory);
        return directory;
    }

    private sealed record SlabDirectory(long FirstSlab, OldRevision[][] Slabs);
}
