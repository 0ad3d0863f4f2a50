namespace Netcd.Client.Concurrency;

/// <summary>A lock with a session of its own. Revoking the session's lease releases it.</summary>
internal sealed class HeldLock(ClaimGuard guard, Compare isOwner) : IHeldLock
{
    private const int SessionsMax = 3;

    public CancellationToken Lost => guard.Doubt;

    public Compare IsOwner => isOwner.Clone();

    /// <summary>Returns null if the lock is taken, and the caller does not wait.</summary>
    public static async Task<IHeldLock?> TakeAsync(
        EtcdClient client, EtcdBytes name, long ttlSeconds, bool waits, CancellationToken cancellationToken)
    {
        for (var sessions = 1; ; sessions++)
        {
            var guard = await ClaimGuard.OpenAsync(client, name, ttlSeconds, cancellationToken).ConfigureAwait(false);
            try
            {
                return await TakeAsync(guard, name, waits, cancellationToken).ConfigureAwait(false);
            }
            catch (EtcdException problem) when (problem.Code == StatusCode.Unavailable && waits
                && sessions < SessionsMax)
            {
                // A member may still create the key, but not after its lease has ended. So a new session is safe.
            }
        }
    }

    public ValueTask DisposeAsync() => guard.DisposeAsync();

    private static async Task<IHeldLock?> TakeAsync(
        ClaimGuard guard, EtcdBytes name, bool waits, CancellationToken cancellationToken)
    {
        var client = guard.Session.Client;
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

            await guard.FollowAsync(mutex.Key, mutex.IsOwner.CreateRevision, stop.Token).ConfigureAwait(false);
            stop.Token.ThrowIfCancellationRequested();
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
}
