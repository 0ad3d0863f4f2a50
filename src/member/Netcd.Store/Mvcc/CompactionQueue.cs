using Netcd.Base;

namespace Netcd.Store.Mvcc;

/// <summary>Accepted compactions in order, and the hashes of the last finished ones. Thread safe.</summary>
internal sealed class CompactionQueue
{
    /// <summary>The number that upstream keeps (hashStorageMaxSize).</summary>
    private const int HashesMax = 10;

    private readonly Lock _lock = new();
    private readonly LinkedList<CompactionJob> _jobs = [];

    // Ascending by revision.
    private readonly List<(KeyValueHash Hash, bool IsAmbiguous)> _hashes = [];

    public bool IsEmpty => First is null;

    public CompactionJob? First
    {
        get
        {
            lock (_lock)
            {
                return _jobs.First?.Value;
            }
        }
    }

    public Task Add(CompactionJob job)
    {
        lock (_lock)
        {
            _jobs.AddLast(job);
        }

        return job.Finished;
    }

    /// <summary>Removes a finished job; false if it was abandoned.</summary>
    public bool TryFinish(CompactionJob job)
    {
        lock (_lock)
        {
            if (_jobs.First?.Value != job)
            {
                Invariant.Check(!_jobs.Contains(job), $"compaction {job.Revision} is finished out of order");
                return false;
            }

            _jobs.RemoveFirst();
            if (job.Hash is { } hash)
            {
                _hashes.Add((hash, job.IsHashAmbiguous));
                if (_hashes.Count > HashesMax)
                {
                    _hashes.RemoveAt(0);
                }
            }

            return true;
        }
    }

    /// <summary>Completes when all compactions accepted so far are finished.</summary>
    public Task WhenEmptyAsync()
    {
        lock (_lock)
        {
            return _jobs.Last?.Value.Finished ?? Task.CompletedTask;
        }
    }

    public bool TryGetHash(long revision, out KeyValueHash hash)
    {
        lock (_lock)
        {
            foreach (var (stored, _) in _hashes)
            {
                if (stored.Revision == revision)
                {
                    hash = stored;
                    return true;
                }
            }
        }

        hash = default;
        return false;
    }

    public IReadOnlyList<KeyValueHash> Hashes(bool withAmbiguous)
    {
        lock (_lock)
        {
            return [.. _hashes.Where(one => withAmbiguous || !one.IsAmbiguous).Select(static one => one.Hash)];
        }
    }

    /// <summary>Removes everything when the store is replaced.</summary>
    public void Clear()
    {
        CompactionJob[] abandoned;
        lock (_lock)
        {
            abandoned = [.. _jobs];
            _jobs.Clear();
            _hashes.Clear();
        }

        foreach (var job in abandoned)
        {
            job.Abandon();
        }
    }
}
