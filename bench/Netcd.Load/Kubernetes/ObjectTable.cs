namespace Netcd.Load.Kubernetes;

/// <summary>
/// The objects of one resource, now and at recent revisions. No method reads all objects, and none is
/// work for the garbage collector. Either would stall the load generator, and its calls would seem slow.
/// </summary>
internal sealed class ObjectTable
{
    private readonly List<ObjectState> _current = [];

    // For each recent revision, the state that its write has replaced.
    private readonly Dictionary<long, ObjectState> _replaced = [];
    private readonly Queue<long> _changes = new();

    // Each deletion adds an entry with -1, and each creation that follows one an entry with +1.
    private readonly Queue<(int Number, long Revision, int Count)> _gaps = new();

    // The objects that do not exist now.
    private readonly HashSet<int> _deleted = [];

    /// <summary>Earlier revisions than this are forgotten.</summary>
    public long OldestRevision { get; private set; }

    /// <summary>The number of places, with those of deleted objects.</summary>
    public int Length => _current.Count;

    public ObjectState this[int number] => number < _current.Count ? _current[number] : default;

    /// <summary>Records a write. Only first writes may share a revision, and they come before any count.</summary>
    public void Record(in ObjectState state)
    {
        while (_current.Count <= state.Number)
        {
            _current.Add(default);
        }

        var before = _current[state.Number];
        _current[state.Number] = state;
        if (before.Modified == 0)
        {
            return;
        }

        _replaced.Add(state.Modified, before);
        _changes.Enqueue(state.Modified);
        if (state.Exists != before.Exists)
        {
            _gaps.Enqueue((state.Number, state.Modified, state.Exists ? 1 : -1));
            _ = state.Exists ? _deleted.Remove(state.Number) : _deleted.Add(state.Number);
        }

        ForgetSome();
    }

    public ObjectState At(int number, long revision)
    {
        var state = _current[number];
        while (state.Modified > revision)
        {
            state = _replaced.GetValueOrDefault(state.Modified);
        }

        return state;
    }

    /// <summary>Returns how many objects existed at a revision, from a number on.</summary>
    public int CountAt(int first, long revision)
    {
        var count = _current.Count - first - _deleted.Count(number => number >= first);
        foreach (var gap in _gaps)
        {
            count -= gap.Number >= first && gap.Revision > revision ? gap.Count : 0;
        }

        return count;
    }

    public void ForgetBefore(long revision) => OldestRevision = revision;

    // Each write removes more than it adds.
    private void ForgetSome()
    {
        for (var i = 0; i < 2 && _changes.TryPeek(out var change) && change <= OldestRevision; i++)
        {
            _replaced.Remove(_changes.Dequeue());
            _ = _gaps.TryPeek(out var gap) && gap.Revision <= OldestRevision && _gaps.TryDequeue(out _);
        }
    }
}
