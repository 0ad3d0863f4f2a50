namespace Netcd.Client.Concurrency;

/// <summary>A lock with a session of its own. Revoking the session's lease releases it.</summary>
internal sealed class HeldLock(EtcdSession session, EtcdLock mutex) : IHeldLock
{
    public CancellationToken Lost => session.Lost;

    public Compare IsOwner => mutex.IsOwner;

    /// <summary>Returns null if the lock is taken, and the caller does not wait.</summary>
    public static async Task<IHeldLock?> TakeAsync(
        EtcdClient client, EtcdBytes name, long ttlSeconds, bool waits, CancellationToken cancellationToken)
    {
        var session = await EtcdSession.OpenAsync(client, ttlSeconds, cancellationToken: cancellationToken)
            .ConfigureAwait(false);
        var mutex = new EtcdLock(session, name);
        HeldLock? held = null;
        try
        {
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, session.Lost);
            if (waits)
            {
                await mutex.LockAsync(stop.Token).ConfigureAwait(false);
            }
            else if (!await mutex.TryLockAsync(stop.Token).ConfigureAwait(false))
            {
                return null;
            }

            return held = new HeldLock(session, mutex);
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
                await EndAsync(session).ConfigureAwait(false);
            }
        }
    }

    public ValueTask DisposeAsync() => EndAsync(session);

    // The caller must not wait a whole TTL for a cluster that is away. The lease then expires by itself.
    private static ValueTask EndAsync(EtcdSession session) => session.EndAsync(secondsMax: 5);
}
