using Netcd.Client.Concurrency;

namespace Netcd.Client;

/// <summary>
/// A lock shared by all processes that use the same name, including those that use etcd's Go client. Each waiting
/// process has a key <c>name/lease</c>, and the one with the oldest key holds the lock.
/// </summary>
/// <remarks>
/// A process that loses its session loses the lock. Put writes that need the lock into a transaction with
/// <see cref="IsOwner"/>, and stop other work when <see cref="EtcdSession.Lost"/> is canceled. The lock belongs to the
/// session, so tasks that must exclude each other need a session each.
/// </remarks>
/// <example>
/// <code>
/// await using var session = await EtcdSession.OpenAsync(client);
/// await using var mutex = new EtcdLock(session, "jobs");
/// await mutex.LockAsync();
/// await WorkAsync(session.Lost);
/// </code>
/// </example>
public sealed class EtcdLock : IAsyncDisposable
{
    // No key has this create revision, not even a missing one.
    private const long NotHeld = -1;

    private readonly EtcdSession _session;
    private readonly EtcdBytes _prefix;

    // Guards changes of the key, its revision and the header, because calls may overlap.
    private readonly Lock _lock = new();
    private long _revision = NotHeld;

    /// <summary>Creates the object without calling the cluster.</summary>
    public EtcdLock(EtcdSession session, EtcdBytes name)
    {
        _session = session;
        _prefix = KeyWaits.PrefixOf(name);
    }

    /// <summary>This process's key; empty if it neither holds the lock nor waits for it.</summary>
    public EtcdBytes Key { get; private set; }

    /// <summary>The header of the response that granted the lock.</summary>
    public ResponseHeader? Header { get; private set; }

    /// <summary>A condition for transactions: this process still holds the lock.</summary>
    public Compare IsOwner => Cmp.CreateRevision(Key).EqualTo(_revision);

    /// <summary>Waits until this process holds the lock.</summary>
    /// <exception cref="EtcdLockException">The session was lost while waiting.</exception>
    public async Task LockAsync(CancellationToken cancellationToken = default)
    {
        var key = await EnterAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            var (revision, header) = await AcquireAsync(key, cancellationToken).ConfigureAwait(false);
            header ??= await KeyWaits.UntilOldestAsync(_session.Failover, _prefix, key, revision, cancellationToken)
                .ConfigureAwait(false);
            Hold(key, revision, header ?? throw new EtcdLockException("mutex: session is expired"));
        }
        catch
        {
            await LeaveAsync(key).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Takes the lock if no other process holds it.</summary>
    /// <returns>Whether this process holds the lock now.</returns>
    public async Task<bool> TryLockAsync(CancellationToken cancellationToken = default)
    {
        var key = await EnterAsync(cancellationToken).ConfigureAwait(false);
        long revision;
        try
        {
            (revision, var header) = await AcquireAsync(key, cancellationToken).ConfigureAwait(false);
            if (header is not null)
            {
                Hold(key, revision, header);
                return true;
            }
        }
        catch
        {
            await LeaveAsync(key).ConfigureAwait(false);
            throw;
        }

        Forget(revision - 1);
        await _session.Claims.GiveUpAsync(key, DeleteAfterAsync).ConfigureAwait(false);
        return false;

        // The caller must hear if the key may have stayed in the queue.
        async Task DeleteAfterAsync(long owned)
        {
            try
            {
                await KeyWaits.DeleteAsync(
                    _session.Failover, key, revision, created => created > owned, cancellationToken)
                    .ConfigureAwait(false);
            }
            catch
            {
                await KeyWaits.TryDeleteAsync(_session.Failover, key, owned).ConfigureAwait(false);
                throw;
            }
        }
    }

    /// <summary>Releases the lock.</summary>
    /// <exception cref="EtcdLockException">This process does not hold the lock.</exception>
    public async Task UnlockAsync(CancellationToken cancellationToken = default)
    {
        var (key, revision) = (KeyWaits.KeyOf(_prefix, _session.Lease), Volatile.Read(ref _revision));
        if (revision == NotHeld)
        {
            throw new EtcdLockException("mutex: lock has already been released");
        }

        // If this object has lost the lock, the key may by now be that of another task of the session.
        await KeyWaits.DeleteAsync(_session.Failover, key, revision, created => created == revision, cancellationToken)
            .ConfigureAwait(false);
        _session.Claims.Release(key, revision);
        Forget(revision);
    }

    /// <summary>Releases the lock if this object holds it, unless its session is lost or has ended.</summary>
    /// <exception cref="EtcdException">The lock may still be held. Dispose of the session then.</exception>
    public async ValueTask DisposeAsync()
    {
        try
        {
            if (Volatile.Read(ref _revision) != NotHeld && !_session.Lost.IsCancellationRequested)
            {
                await UnlockAsync(_session.Lost).ConfigureAwait(false);
            }
        }
        catch (Exception problem) when (problem is OperationCanceledException or ObjectDisposedException)
        {
            // The lease is no longer renewed, and the lock ends with it.
        }
    }

    private async Task<EtcdBytes> EnterAsync(CancellationToken cancellationToken)
    {
        var key = KeyWaits.KeyOf(_prefix, _session.Lease);
        await _session.Claims.EnterAsync(key, cancellationToken).ConfigureAwait(false);
        lock (_lock)
        {
            return Key = key;
        }
    }

    // Creates this process's key. Returns its create revision, and a header if no other process holds the lock.
    private async Task<(long Revision, ResponseHeader? Header)> AcquireAsync(
        EtcdBytes key, CancellationToken cancellationToken)
    {
        var owner = Op.Get(_prefix, GetOptions.FirstCreated);

        // This is sent only once, because a late copy would create the key again after its release. A key that exists
        // is written too, so that no earlier deletion can remove it any more.
        var answer = await _session.Failover.Kv.Txn()
            .If(Cmp.CreateRevision(key).EqualTo(0))
            .Then(Op.Put(key, EtcdBytes.Empty, new PutOptions { Lease = _session.Lease }), owner)
            .Else(
                Op.Get(key),
                owner,
                Op.Put(key, EtcdBytes.Empty, new PutOptions { IgnoreValue = true, IgnoreLease = true }))
            .CommitAsync(cancellationToken).ConfigureAwait(false);
        var revision = answer.Succeeded
            ? answer.Header.Revision
            : answer.Responses[0].ResponseRange.Kvs[0].CreateRevision;
        var first = answer.Responses[1].ResponseRange.Kvs;
        return (revision, first.Count > 0 && first[0].CreateRevision != revision ? null : answer.Header);
    }

    private void Hold(EtcdBytes key, long revision, ResponseHeader header)
    {
        _session.Claims.Win(key, revision);
        lock (_lock)
        {
            (Key, _revision, Header) = (key, Math.Max(_revision, revision), header);
        }
    }

    private async Task LeaveAsync(EtcdBytes key)
    {
        await KeyWaits.LeaveAsync(_session, key).ConfigureAwait(false);
        Forget(NotHeld);
    }

    // Forgets the key, unless this object holds the lock with one that was created after a revision.
    private void Forget(long revision)
    {
        lock (_lock)
        {
            if (_revision <= revision)
            {
                (Key, _revision) = (EtcdBytes.Empty, NotHeld);
            }
        }
    }
}
