using Netcd.Proto.Mvcc;

namespace Netcd.Client.Concurrency;

/// <summary>Waits for other clients to delete their keys (client/v3/concurrency/key.go).</summary>
internal static class KeyWaits
{
    /// <summary>Time limit for deleting the own key after giving up a lock or an election.</summary>
    private static readonly TimeSpan LeaveLimit = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Waits until a key is the oldest with the prefix, and returns the header of the read that shows it. Returns null
    /// if the key was deleted during the wait, for example with its lease.
    /// </summary>
    public static async Task<ResponseHeader?> UntilOldestAsync(
        EtcdClient client, EtcdBytes prefix, EtcdBytes key, long createRevision, CancellationToken cancellationToken)
    {
        await UntilDeletedAsync(client, prefix, createRevision - 1, cancellationToken).ConfigureAwait(false);

        // A key that was created again is at the end of the queue.
        var mine = await client.Kv.GetAsync(key, cancellationToken: cancellationToken).ConfigureAwait(false);
        return mine.Kvs.Count > 0 && mine.Kvs[0].CreateRevision == createRevision ? mine.Header : null;
    }

    /// <summary>
    /// Ends a wait without success, and deletes the key unless another task of the session waits with it or owns it.
    /// Also called after creating the key has failed, because the server may have created it all the same.
    /// </summary>
    public static Task LeaveAsync(EtcdSession session, EtcdBytes key) =>
        session.Claims.GiveUpAsync(key, owned => TryDeleteAsync(session.Failover, key, owned));

    /// <summary>Deletes a key if it was created after a revision. Gives up after a short time.</summary>
    public static async Task TryDeleteAsync(EtcdClient client, EtcdBytes key, long revision)
    {
        try
        {
            using var limit = new CancellationTokenSource(LeaveLimit);
            await DeleteAsync(client, key, 0, created => created > revision, limit.Token).ConfigureAwait(false);
        }
        catch (Exception problem) when (problem is EtcdException or OperationCanceledException
            or ObjectDisposedException)
        {
            // The key is deleted when the session's lease ends.
        }
    }

    /// <summary>
    /// Deletes a key if its create revision meets a condition. Each transaction names the key's mod revision, and
    /// whoever takes a lock or a candidacy writes its key. So a copy that arrives late deletes nothing that was taken
    /// since, and it is safe to repeat a transaction or to stop waiting for it.
    /// </summary>
    /// <param name="client">The client.</param>
    /// <param name="key">The key.</param>
    /// <param name="created">The key's create revision, which saves a round trip; 0 if it is not known.</param>
    /// <param name="isMeant">Whether a key with this create revision is to be deleted.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public static async Task<ResponseHeader> DeleteAsync(
        EtcdClient client, EtcdBytes key, long created, Func<long, bool> isMeant, CancellationToken cancellationToken)
    {
        var modified = isMeant(created) ? created : 0;
        var failures = 0;
        while (true)
        {
            try
            {
                var answer = await client.Kv.Txn()
                    .If(Cmp.ModRevision(key).EqualTo(modified))
                    .Then(Op.Delete(key))
                    .Else(Op.Get(key))
                    .CommitAsync(cancellationToken).ConfigureAwait(false);
                if (answer.Succeeded
                    || answer.Responses[0].ResponseRange.Kvs is not [var found]
                    || !isMeant(found.CreateRevision))
                {
                    return answer.Header;
                }

                modified = found.ModRevision;
            }
            catch (EtcdException problem)
                when (problem.Code == StatusCode.Unavailable && failures + 1 < client.Options.AttemptsMax)
            {
                failures++;
                await Task.Delay(client.Options.RetryPause, client.Options.Time, cancellationToken)
                    .ConfigureAwait(false);
            }
        }
    }

    /// <summary>
    /// Waits until no key with the prefix is left that was created at or before a revision. It watches one key at a
    /// time, starting with the newest, so that a release wakes one waiter and not all.
    /// </summary>
    private static async Task UntilDeletedAsync(
        EtcdClient client, EtcdBytes prefix, long createRevisionMax, CancellationToken cancellationToken)
    {
        var options = GetOptions.LastCreated with { MaxCreateRevision = createRevisionMax };
        while (true)
        {
            var answer = await client.Kv.GetAsync(prefix, options, cancellationToken).ConfigureAwait(false);
            if (answer.Kvs.Count == 0)
            {
                return;
            }

            try
            {
                await UntilDeletedAsync(client, answer.Kvs[0].Key, answer.Header.Revision, cancellationToken)
                    .ConfigureAwait(false);
            }
            catch (CompactedException)
            {
                // The watch moved to another member after the changes since its start were compacted. The next read
                // shows whether the key still exists.
            }
        }
    }

    public static EtcdBytes KeyOf(EtcdBytes prefix, long lease) =>
        EtcdBytes.FromMemory((byte[])[.. prefix.Bytes.Span, .. EtcdBytes.FromString($"{lease:x}").Bytes.Span]);

    public static EtcdBytes PrefixOf(EtcdBytes name) =>
        EtcdBytes.FromMemory((byte[])[.. name.Bytes.Span, (byte)'/']);

    private static async Task UntilDeletedAsync(
        EtcdClient client, ByteString key, long revision, CancellationToken cancellationToken)
    {
        var options = new WatchOptions { StartRevision = revision };
        await foreach (var batch in client.Watch.WatchAsync(key, options, cancellationToken).ConfigureAwait(false))
        {
            if (batch.Events.Any(change => change.Type == Event.Types.EventType.Delete))
            {
                return;
            }
        }
    }
}
