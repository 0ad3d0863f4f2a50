using Netcd.Backup.Stores;

namespace Netcd.Recording.Tests;

/// <summary>A store that lets a test see each change of a file first, and throw instead.</summary>
internal sealed class FailingStore(IBackupStore store, Action<string> changing) : IBackupStore
{
    public string Location => store.Location;

    /// <summary>Returns a store at which the writer dies after a number of changes.</summary>
    public static Func<IBackupStore, IBackupStore> KilledAfter(int changes) => store => new FailingStore(store, _ =>
    {
        if (Interlocked.Decrement(ref changes) < 0)
        {
            throw new TimeoutException("killed");
        }
    });

    public Task<IReadOnlyList<StoredFile>> ListAsync(CancellationToken cancellation) => store.ListAsync(cancellation);

    public Task<long?> LengthAsync(string name, CancellationToken cancellation) => store.LengthAsync(name, cancellation);

    public Task<Stream> OpenAsync(string name, CancellationToken cancellation) => store.OpenAsync(name, cancellation);

    public async Task PutAsync(string name, Stream content, CancellationToken cancellation)
    {
        changing(name);
        await store.PutAsync(name, content, cancellation);
    }

    public async Task DeleteAsync(string name, CancellationToken cancellation)
    {
        changing(name);
        await store.DeleteAsync(name, cancellation);
    }

    public Task<IWriterLock> LockAsync(string holder, CancellationToken cancellation) => store.LockAsync(holder, cancellation);

    public void Dispose() => store.Dispose();
}
