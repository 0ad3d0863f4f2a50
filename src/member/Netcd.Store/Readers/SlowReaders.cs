using Netcd.Base.TestBuilds;
using Netcd.Store.Storage;

namespace Netcd.Store.Readers;

/// <summary>
/// The readers that may be slow. Their pages must not make the file grow until the quota stops all writes, and must not
/// keep a file that was replaced. Thread safe. Lock order: this, then a reader's own lock.
/// </summary>
internal sealed class SlowReaders(int commitsMax, long memoryBytesMax)
{
    // A reader also keeps the write buffer of its state. Copying a few bytes is cheaper than that.
    private static long ShortReaderBytesMax => Knob.Of(4 << 20, least: 64);

    private readonly Lock _lock = new();
    private readonly HashSet<ISlowReader> _readers = [];

    public CopySpace Copies { get; } = new(memoryBytesMax);

    public void Add(ISlowReader reader)
    {
        lock (_lock)
        {
            _readers.Add(reader);
        }
    }

    public void Remove(ISlowReader reader)
    {
        lock (_lock)
        {
            _readers.Remove(reader);
        }
    }

    /// <summary>After a commit, returns the work needed to make room for others; null if there is none.</summary>
    public ReaderRelief? FindRelief(Backend backend, Action<Exception> failed)
    {
        lock (_lock)
        {
            if (_readers.Count == 0)
            {
                return null;
            }

            var areInTheWay = backend.Budget.AreReadersInTheWay;
            List<ISlowReader> old = [];
            List<ISlowReader> inTheWay = [];
            foreach (var reader in _readers)
            {
                if (reader.View is not { } view)
                {
                    continue;
                }

                var age = backend.Commits - view.Sequence;
                if (reader.IsWholeDatabase)
                {
                    if (backend.Budget.MustReadersYield)
                    {
                        inTheWay.Add(reader);
                    }
                }
                else if (view.IsOfReplacedFile || (age > 0 && areInTheWay))
                {
                    inTheWay.Add(reader);
                }
                else if (age > commitsMax && reader.RemainingBytes <= ShortReaderBytesMax)
                {
                    old.Add(reader);
                }
            }

            List<ISlowReader> all = [.. old, .. OldestFirst(inTheWay)];
            return all.Count == 0 ? null : new ReaderRelief(this, backend, all, old.Count, _readers.Count, failed);
        }
    }

    /// <summary>Calls <see cref="ISlowReader.TryHold"/>, unless the reader has gone.</summary>
    public bool TryHold(ISlowReader reader)
    {
        lock (_lock)
        {
            return _readers.Contains(reader) && reader.TryHold();
        }
    }

    // Readers of a replaced file come first.
    private static List<ISlowReader> OldestFirst(List<ISlowReader> readers) =>
        [.. readers.OrderBy(static reader => reader.View is { IsOfReplacedFile: false } view ? view.Sequence : -1)];
}
