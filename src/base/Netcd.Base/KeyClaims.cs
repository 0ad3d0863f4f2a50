namespace Netcd.Base;

/// <summary>
/// Tracks the callers that share a key in the queue of a lock or an election. The key's name depends only on the lease,
/// so a caller that gives up must not delete it while another one waits with it or owns it. Thread safe.
/// </summary>
/// <remarks>
/// The last caller that waits deletes the newest such key, unless it was granted. A call succeeds only if its key still
/// has its create revision. Calls at other members are not known, as in etcd.
/// </remarks>
/// <param name="remembersOwners">
/// Whether a key stays owned until <see cref="Release"/>. Otherwise it is forgotten when no caller waits.
/// </param>
public sealed class KeyClaims<TKey>(bool remembersOwners)
    where TKey : notnull
{
    private readonly Lock _lock = new();
    private readonly Dictionary<TKey, Claim> _claims = [];

    /// <summary>
    /// Counts a caller, which must then call <see cref="Win"/> or <see cref="GiveUpAsync"/>. It waits for a deletion
    /// that is under way, because the caller might otherwise find the key just before it disappears.
    /// </summary>
    public async Task EnterAsync(TKey key, CancellationToken cancellation)
    {
        while (true)
        {
            cancellation.ThrowIfCancellationRequested();
            Task deletion;
            lock (_lock)
            {
                var claim = ClaimOf(key);
                if (claim.Deletion is null)
                {
                    claim.Waiters++;
                    return;
                }

                deletion = claim.Deletion.Task;
            }

            await deletion.WaitAsync(cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Ends a caller's wait: it owns the key that was created at this revision.</summary>
    public void Win(TKey key, long createRevision)
    {
        lock (_lock)
        {
            var claim = _claims[key];
            claim.Waiters--;
            claim.OwnedRevision = Math.Max(claim.OwnedRevision, createRevision);
            ForgetIfUnused(key, claim);
        }
    }

    /// <summary>Notes that the key that was created at this revision is owned, without ending a wait.</summary>
    public void Adopt(TKey key, long createRevision)
    {
        lock (_lock)
        {
            var claim = ClaimOf(key);
            claim.OwnedRevision = Math.Max(claim.OwnedRevision, createRevision);
            ForgetIfUnused(key, claim);
        }
    }

    /// <summary>Notes that the key that was created at this revision is deleted.</summary>
    public void Release(TKey key, long createRevision)
    {
        lock (_lock)
        {
            if (_claims.TryGetValue(key, out var claim) && claim.OwnedRevision == createRevision)
            {
                claim.OwnedRevision = 0;
                ForgetIfUnused(key, claim);
            }
        }
    }

    /// <summary>Ends a caller's wait without success. The last caller that waits carries out the deletion.</summary>
    /// <param name="key">The key.</param>
    /// <param name="delete">
    /// Deletes the key if it was created after the given revision, which is that of its last owner, or 0. Null if this
    /// caller has no reason to delete the key.
    /// </param>
    /// <param name="createRevision">
    /// The create revision, if the deletion is only for that key. Of several deletions, that of the newest key is kept.
    /// </param>
    public async Task GiveUpAsync(TKey key, Func<long, Task>? delete, long createRevision = 0)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Claim claim;
        long owned;
        lock (_lock)
        {
            claim = _claims[key];
            if (delete is not null && createRevision >= claim.DeleteRevision)
            {
                (claim.Delete, claim.DeleteRevision) = (delete, createRevision);
            }

            delete = claim.Delete;
            if (--claim.Waiters > 0 || delete is null)
            {
                ForgetIfUnused(key, claim);
                return;
            }

            (claim.Deletion, owned) = (done, claim.OwnedRevision);
        }

        try
        {
            await delete(owned).ConfigureAwait(false);
        }
        finally
        {
            lock (_lock)
            {
                (claim.Deletion, claim.Delete, claim.DeleteRevision) = (null, null, 0);
                ForgetIfUnused(key, claim);
            }

            done.SetResult();
        }
    }

    private Claim ClaimOf(TKey key)
    {
        if (!_claims.TryGetValue(key, out var claim))
        {
            _claims[key] = claim = new Claim();
        }

        return claim;
    }

    private void ForgetIfUnused(TKey key, Claim claim)
    {
        if (claim is { Waiters: 0, Deletion: null } && (claim.OwnedRevision == 0 || !remembersOwners))
        {
            _claims.Remove(key);
        }
    }

    private sealed class Claim
    {
        public int Waiters { get; set; }

        public long OwnedRevision { get; set; }

        public Func<long, Task>? Delete { get; set; }

        public long DeleteRevision { get; set; }

        public TaskCompletionSource? Deletion { get; set; }
    }
}
