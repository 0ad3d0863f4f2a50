using Netcd.Base.Records;

namespace Netcd.Raft.Log;

/// <summary>
/// Durable entries that were dropped from memory but can be read again: their terms, and the pieces of them that are
/// being sent to followers.
/// </summary>
/// <remarks>
/// <code>
///  previous                       end
///  |  piece  …  piece  |  …       |  entries in memory
/// </code>
/// </remarks>
internal sealed class UnloadedEntries
{
    // This many followers can catch up at once without reading anything twice. A piece has a few megabytes.
    private const int PiecesMax = 8;

    private readonly TermRuns _terms = new();
    private readonly List<Piece> _pieces = [];

    // First entries of the pieces that are being read.
    private readonly List<LogIndex> _awaited = [];

    /// <summary>The entry before the first one, whose term is also known.</summary>
    // Invariant: Previous <= End. Equal if there are no entries here.
    public LogIndex Previous { get; private set; }

    /// <summary>The last entry.</summary>
    public LogIndex End { get; private set; }

    public bool IsEmpty => Previous == End;

    public IEntrySource? Source { get; set; }

    /// <summary>Removes all entries, and continues after a compacted one.</summary>
    public void Reset(LogIndex previous)
    {
        Previous = previous;
        End = previous;
        _terms.Clear();
        _pieces.Clear();
    }

    /// <summary>Adds the next entry that is dropped from memory.</summary>
    /// <param name="index">Its index.</param>
    /// <param name="term">Its term.</param>
    /// <param name="previousTerm">The term of the entry before it.</param>
    public void Add(LogIndex index, Term term, Term previousTerm)
    {
        Invariant.Check(index == End.Next, $"entry {index} is unloaded after {End}");
        if (IsEmpty)
        {
            _terms.Clear();
            _terms.Add(Previous, previousTerm);
        }

        _terms.Add(index, term);
        End = index;
    }

    /// <summary>Returns the term of an entry, from the one before the first to the last.</summary>
    public Term TermOf(LogIndex index) => _terms.Find(index).Term;

    /// <summary>Removes the entries up to and including an index.</summary>
    public void DropTo(LogIndex index)
    {
        Previous = index;
        _terms.DropBefore(index);
        if (_pieces.Count > 0)
        {
            DropPieces(index);
        }
    }

    /// <summary>Returns the entries from an index on that have been read; empty if they have yet to be read.</summary>
    public ReadOnlyMemory<Entry> Find(LogIndex low, LogIndex high)
    {
        foreach (var piece in _pieces)
        {
            if (piece.First <= low && low < piece.End)
            {
                piece.IsInUse = true;
                var entries = piece.Entries[(int)(low - piece.First)..];
                return entries[..(int)Math.Min((ulong)entries.Length, high - low)];
            }
        }

        if (_awaited.Count < PiecesMax && !_awaited.Contains(low))
        {
            _awaited.Add(low);
            var (term, end) = _terms.Find(low);
            Source!.Fetch(new EntryRange(low, LogIndex.Min(end, End.Next), term)); // Without one nothing is unloaded.
        }

        return default;
    }

    /// <summary>Adds a piece that was read.</summary>
    public void Add(EntryRange range, ReadOnlyMemory<Entry> entries)
    {
        _awaited.Remove(range.Low);
        if (entries.IsEmpty || range.Low <= Previous || range.Low > End)
        {
            // They cannot be read, or nobody needs them any more.
            return;
        }

        if (_pieces.Count == PiecesMax)
        {
            _pieces.RemoveAt(0);
        }

        _pieces.Add(new Piece(range.Low, entries));
    }

    /// <summary>Releases the pieces that were not used since the last call.</summary>
    public void DropIdle()
    {
        _pieces.RemoveAll(static piece => !piece.IsInUse);
        foreach (var piece in _pieces)
        {
            piece.IsInUse = false;
        }
    }

    private void DropPieces(LogIndex index) => _pieces.RemoveAll(piece => piece.End <= index.Next);

    private sealed class Piece(LogIndex first, ReadOnlyMemory<Entry> entries)
    {
        public LogIndex First { get; } = first;

        public LogIndex End => First + (ulong)Entries.Length;

        public ReadOnlyMemory<Entry> Entries { get; } = entries;

        public bool IsInUse { get; set; } = true;
    }
}
