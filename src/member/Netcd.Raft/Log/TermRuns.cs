namespace Netcd.Raft.Log;

/// <summary>The terms of consecutive entries. They never decrease within a log, so there are few runs.</summary>
internal sealed class TermRuns
{
    // Invariant: both parts ascend.
    private readonly List<(LogIndex First, Term Term)> _runs = [];

    /// <summary>Adds a run after the others. If it has the last run's term, it extends that run.</summary>
    public void Add(LogIndex first, Term term)
    {
        if (_runs.Count == 0 || _runs[^1].Term != term)
        {
            Invariant.Check(
                _runs.Count == 0 || (first > _runs[^1].First && term > _runs[^1].Term),
                $"a run of term {term} from {first} on does not follow");
            _runs.Add((first, term));
        }
    }

    /// <summary>
    /// Returns an entry's term and the index at which the next term begins; the highest index if there is none.
    /// </summary>
    public (Term Term, LogIndex End) Find(LogIndex index)
    {
        var run = _runs.Count - 1;
        while (_runs[run].First > index)
        {
            run--;
        }

        return (_runs[run].Term, run + 1 < _runs.Count ? _runs[run + 1].First : new LogIndex(ulong.MaxValue));
    }

    /// <summary>Removes the terms of the entries before an index.</summary>
    public void DropBefore(LogIndex index)
    {
        var count = 0;
        while (count + 1 < _runs.Count && _runs[count + 1].First <= index)
        {
            count++;
        }

        _runs.RemoveRange(0, count);
    }

    public void Clear() => _runs.Clear();
}
