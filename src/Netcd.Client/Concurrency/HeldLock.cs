namespace Netcd.Client.Concurrency;

/// <summary>A lock with a session of its own. Revoking the session's lease releases it.</summary>
internal sealed class HeldLock(ClaimGuard guard, Compare isOwner) : IHeldLock
{
    public CancellationToken Lost => guard.Doubt;

    public Compare IsOwner => isOwner.Clone();

    /// <summary>Returns null if the lock is taken, and the caller does not wait.</summary>
    public static async Task<IHeldLock?> TakeAsync(
        EtcdClient client, EtcdBytes name, long ttlSeconds, bool waits, CancellationToken cancellationToken)
    {
        var guard = await ClaimGuard.OpenAsync(client, name, ttlSeconds, cancellationToken).ConfigureAwait(false);
        var mutex = new EtcdLock(guard.Session, name);
        HeldLock? held = null;
        try
        {
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, guard.Doubt);
            if (waits)
            {
                await mutex.LockAsync(stop.Token).ConfigureAwait(false);
            }
            else if (!await mutex.TryLockAsync(stop.Token).ConfigureAwait(false))
            {
                return null;
            }

            stop.Token.ThrowIfCancellationRequested();
            guard.Follow(mutex.Key, mutex.IsOwner.CreateRevision);
            return held = new HeldLock(guard, mutex.IsOwner);
        }
        catch (OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            ObjectDisposedException.ThrowIf(client.Core.Ended.IsCancellationRequested, typeof(EtcdClient));
            throw new EtcdLockException("mutex: session is expired");
        }
        finally
        {
            if (held is null)
            {
                await guard.DisposeAsync().ConfigureAwait(false);
            }
        }
    }

    public ValueTask DisposeAsync() => guard.DisposeAsync();
}
