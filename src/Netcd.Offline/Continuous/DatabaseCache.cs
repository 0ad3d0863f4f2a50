namespace Netcd.Offline.Continuous;

/// <summary>
/// Keeps the temporary databases of a backup. Each is as large as the store, so all that nobody reads are deleted
/// before another is built. Until then they stay, because commands read one revision many times.
/// </summary>
/// <typeparam name="T">A database.</typeparam>
internal sealed class DatabaseCache<T> : IAsyncDisposable
    where T : class, IAsyncDisposable
{
    // Each database with the number of its open readers.
    private readonly Dictionary<T, int> _readers = [];

    /// <summary>Returns a database that fits, or builds one. It stays at least until <see cref="Release"/>.</summary>
    public async Task<T> AcquireAsync(Func<T, bool> fits, Func<Task<T>> build)
    {
        if (_readers.Keys.FirstOrDefault(fits) is not { } database)
        {
            foreach (var idle in _readers.Where(one => one.Value == 0).Select(one => one.Key).ToList())
            {
                _readers.Remove(idle);
                await idle.DisposeAsync();
            }

            database = await build();
        }

        _readers[database] = _readers.GetValueOrDefault(database) + 1;
        return database;
    }

    public void Release(T database)
    {
        if (_readers.TryGetValue(database, out var count))
        {
            _readers[database] = count - 1;
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var database in _readers.Keys)
        {
            await database.DisposeAsync();
        }

        _readers.Clear();
    }
}
