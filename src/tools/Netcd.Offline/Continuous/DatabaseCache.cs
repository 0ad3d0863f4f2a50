namespace Netcd.Offline.Continuous;

/// <summary>
/// Keeps the temporary databases of a backup. Each is as large as the store, so all that nobody reads are deleted
/// before another is built. Until then they stay, because commands read one revision many times.
/// Thread safe.
/// </summary>
/// <remarks>A database serves all its revisions, because those of a backup never change.</remarks>
/// <typeparam name="T">A database.</typeparam>
internal sealed class DatabaseCache<T> : IAsyncDisposable
    where T : class, IAsyncDisposable
{
    // Each database with the number of its open readers. It is its own lock.
    private readonly Dictionary<T, int> _readers = [];

    // Held while a database is built, so that two readers of one revision do not build two.
    private readonly SemaphoreSlim _building = new(1);

    /// <summary>Returns a database that fits, or builds one. It stays at least until <see cref="Release"/>.</summary>
    public async Task<T> AcquireAsync(Func<T, bool> fits, Func<Task<T>> build)
    {
        if (TryAcquire(fits) is { } ready)
        {
            return ready;
        }

        await _building.WaitAsync();
        try
        {
            if (TryAcquire(fits) is { } built)
            {
                return built;
            }

            foreach (var idle in TakeIdle())
            {
                await idle.DisposeAsync();
            }

            var database = await build();
            lock (_readers)
            {
                _readers[database] = 1;
            }

            return database;
        }
        finally
        {
            _building.Release();
        }
    }

    public void Release(T database)
    {
        lock (_readers)
        {
            if (_readers.TryGetValue(database, out var count))
            {
                _readers[database] = count - 1;
            }
        }
    }

    /// <summary>Call it when no other call is running.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var database in _readers.Keys)
        {
            await database.DisposeAsync();
        }

        _readers.Clear();
        _building.Dispose();
    }

    private T? TryAcquire(Func<T, bool> fits)
    {
        lock (_readers)
        {
            var database = _readers.Keys.FirstOrDefault(fits);
            if (database is not null)
            {
                _readers[database]++;
            }

            return database;
        }
    }

    private List<T> TakeIdle()
    {
        lock (_readers)
        {
            var idle = _readers.Where(one => one.Value == 0).Select(one => one.Key).ToList();
            idle.ForEach(one => _readers.Remove(one));
            return idle;
        }
    }
}
