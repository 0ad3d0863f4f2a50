namespace Netcd.Load.Kubernetes;

/// <summary>
/// The objects of one resource, now and at recent revisions. No method reads all objects, and unchanged ones are no
/// work for the garbage collector. Either would stall the load generator, and its calls would seem slow.
/// </summary>
internal sealed class ObjectTable
{
    private readonly List<ObjectState> _current = [];
    private readonly Dictionary<int, List<ObjectState>> _earlier = [];
    private readonly Queue<(int Number, long Revision)> _changes = new();

    // Each deletion adds an entry with -1, and each creation that follows one an entry with +1.
    private readonly Queue<(int Number, long Revision, int Count)> _gaps = new();

    // The objects that do not exist now.
    private readonly HashSet<int> _deleted = [];

    /// <summary>Earlier revisions than this are forgotten.</summary>
    public long OldestRevision { get; private set; }

    /// <summary>The number of places, with those of deleted objects.</summary>
    public int Length => _current.Count;

    public ObjectState this[int number] => number < _current.Count ? _current[number] : default;

    /// <summary>Records a write. The first writes of all objects come before any read of a count.</summary>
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

        if (!_earlier.TryGetValue(state.Number, out var states))
        {
            _earlier.Add(state.Number, states = []);
        }

        states.Add(before);
        _changes.Enqueue((state.Number, state.Modified));
        if (state.Exists != before.Exists)
        {
            _gaps.Enqueue((state.Number, state.Modified, state.Exists ? 1 : -1));
            _ = state.Exists ? _deleted.Remove(state.Number) : _deleted.Add(state.Number);
        }

        ForgetSome();
    }

    public ObjectState At(int number, long revision) => _current[number].Modified <= revision
        ? _current[number]
        : Earlier(number, revision);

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

    private ObjectState Earlier(int number, long revision) =>
        _earlier.GetValueOrDefault(number)?.FindLast(state => state.Modified <= revision) ?? default;

    // Each write removes more than it adds.
    private void ForgetSome()
    {
        for (var i = 0; i < 2 && _changes.TryPeek(out var change) && change.Revision <= OldestRevision; i++)
        {
            var states = _earlier[_changes.Dequeue().Number];
            states.RemoveAt(0);
            _ = states.Count == 0 && _earlier.Remove(change.Number);
            _ = _gaps.TryPeek(out var gap) && gap.Revision <= OldestRevision && _gaps.TryDequeue(out _);
        }
    }
}
