using Netcd.Base;
using Netcd.Base.TestBuilds;

namespace Netcd.Store.Checksums;

/// <summary>
/// The checksum of every record since the last compaction, in revision order. Watchers read records in that order, and
/// must notice a missing one too. One writer adds and drops; any thread may read.
/// </summary>
/// <remarks>
/// A record takes one word. Its lowest bit is set if it begins the next main revision, and the others are those of its
/// checksum. The words lie in runs, each of which knows its first revision. A new run follows a full one, or a gap.
/// </remarks>
internal sealed class HistoryChecksums
{
    private readonly Lock _lock = new();

    // Ascending. Guarded by _lock.
    private readonly List<Run> _runs = [];

    // For the writer: the run that takes the next word, and the last revision in it.
    private Run? _open;
    private Revision _last;

    private static int ChecksumsPerRun => Knob.Of(2048, least: 1);

    /// <summary>Adds a record, whose revision must be above all earlier ones.</summary>
    public void Add(Revision revision, uint checksum)
    {
        var beginsMain = revision == new Revision(_last.Main + 1, 0);
        var word = (checksum & ~1u) | (beginsMain ? 1u : 0);
        if (_open is { IsFull: false } run && (beginsMain || revision == new Revision(_last.Main, _last.Sub + 1)))
        {
            run.Add(word);
        }
        else
        {
            // Old records may have a gap after each, so only a run that was filled earns a longer successor.
            var words = new uint[Math.Min(ChecksumsPerRun, _open is { IsFull: true } full ? 2 * full.Count : 4)];
            words[0] = word;
            Link(_open = new Run(revision, words, count: 1));
        }

        _last = revision;
    }

    /// <summary>Adds a whole run from a checkpoint.</summary>
    public void AddRun(Revision first, uint[] words)
    {
        Link(new Run(first, words, words.Length));
        _open = null;
    }

    /// <summary>Drops the runs whose records are all below a main revision.</summary>
    public void DropBelow(long main)
    {
        lock (_lock)
        {
            _runs.RemoveRange(0, Math.Max(0, LastAtOrBelow(new Revision(main, 0))));
        }
    }

    /// <summary>Returns a cursor at the first record from a revision on. It sees all that were added before.</summary>
    public Cursor Seek(Revision from)
    {
        Cursor cursor;
        lock (_lock)
        {
            cursor = new Cursor(_runs.Count == 0 ? null : _runs[Math.Max(0, LastAtOrBelow(from))]);
        }

        while (cursor.IsOnRecord && cursor.Revision < from)
        {
            cursor.MoveNext();
        }

        return cursor;
    }

    private void Link(Run run)
    {
        lock (_lock)
        {
            if (_runs.Count > 0)
            {
                _runs[^1].Next = run;
            }

            _runs.Add(run);
        }
    }

    private int LastAtOrBelow(Revision revision)
    {
        var (low, high) = (0, _runs.Count);
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            (low, high) = _runs[middle].First <= revision ? (middle + 1, high) : (low, middle);
        }

        return low - 1;
    }

    /// <summary>A position in the history. It stays valid when runs are dropped.</summary>
    public struct Cursor(Run? run)
    {
        private Run? _run = run;
        private int _index;

        public readonly bool IsOnRecord => _run is not null;

        public Revision Revision { get; private set; } = run?.First ?? default;

        /// <summary>Whether the record is the first of its run.</summary>
        public readonly bool BeginsRun => _index == 0;

        public readonly uint Word => _run!.Words[_index]; // Only asked on a record.

        public readonly bool Matches(uint checksum) => ((Word ^ checksum) & ~1u) == 0;

        public void MoveNext()
        {
            Invariant.Check(_run is not null);

            // In this order: a run that has a successor does not grow any more.
            var next = _run.Next;
            if (++_index < _run.Count)
            {
                Revision = (Word & 1) != 0 ? new(Revision.Main + 1, 0) : new(Revision.Main, Revision.Sub + 1);
            }
            else
            {
                (_run, _index, Revision) = (next, 0, next?.First ?? default);
            }
        }
    }

    internal sealed class Run(Revision first, uint[] words, int count)
    {
        private volatile int _count = count;
        private volatile Run? _next;

        public Revision First => first;

        public uint[] Words => words;

        public int Count => _count;

        public bool IsFull => _count == words.Length;

        public Run? Next
        {
            get => _next;
            set => _next = value;
        }

        public void Add(uint word)
        {
            words[_count] = word;
            _count++;
        }
    }
}
