using Google.Protobuf;
using Netcd.Client;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;
using Netcd.Proxy.Calls;
using Netcd.Proxy.Kv;

namespace Netcd.Proxy.Leasing;

/// <summary>Acquires keys and gives them up. Source: client/v3/leasing/kv.go.</summary>
/// <param name="client">The members' client, within the proxy's namespace.</param>
/// <param name="members">The next layer of key-value operations.</param>
/// <param name="keys">The keys that this proxy owns.</param>
/// <param name="session">The session whose lease the keys have.</param>
/// <param name="requests">Creates the requests of the protocol.</param>
/// <param name="time">The clock.</param>
internal sealed class Ownership(
    EtcdClient client,
    IKeyValues members,
    LeasedKeys keys,
    LeasingSession session,
    LeasingRequests requests,
    TimeProvider time)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>Reads a key, and acquires it if it has no owner.</summary>
    public async Task<RangeResponse> AcquireAsync(
        RangeRequest request, ForwardedCaller caller, CancellationToken cancellation)
    {
        var lease = session.Lease;
        if (lease == 0)
        {
            return await members.RangeAsync(request, caller, cancellation);
        }

        // The acquisition goes on if the caller leaves, because writers would wait forever for an owner that does not
        // know that it is one.
        var answer = await AcquireAsync(request.Key, lease, caller).WaitAsync(cancellation);
        return new LeasedKey(answer).AnswerTo(request);
    }

    /// <summary>Waits until an owner that was asked to give up a key has done so.</summary>
    public async Task WaitGivenUpAsync(ByteString key, long askedAt, CancellationToken cancellation)
    {
        await foreach (var batch in WatchOwnerAsync(key, askedAt, cancellation))
        {
            foreach (var change in batch.Events)
            {
                if (change.Type == Event.Types.EventType.Delete)
                {
                    return;
                }
            }
        }
    }

    /// <summary>
    /// Makes all other owners give up their keys in an interval. Returns the newest revision at which one of them was
    /// acquired.
    /// </summary>
    public async Task<long> RevokeAsync(KeyInterval interval, ForwardedCaller caller, CancellationToken cancellation)
    {
        var (key, end) = requests.OwnerKeys(interval);
        var owners = await members.RangeAsync(
            new RangeRequest { Key = key, RangeEnd = end }, caller, cancellation);
        return await RevokeAsync(owners.Kvs, caller, cancellation);
    }

    /// <summary>Makes the given owners give up their keys.</summary>
    public async Task<long> RevokeAsync(
        IEnumerable<KeyValue> owners, ForwardedCaller caller, CancellationToken cancellation)
    {
        var newest = 0L;
        foreach (var owner in owners)
        {
            newest = Math.Max(newest, owner.CreateRevision);
            var key = requests.KeyOf(owner.Key);
            if (owner.Lease == session.Lease && keys.RevisionOf(key) != 0)
            {
                // This proxy owns the key. A key that it is just giving up is no longer in its list, and is waited for
                // like any other owner's.
                continue;
            }

            var response = await members.TxnAsync(
                new TxnRequest
                {
                    Compare =
                    {
                        requests.IsNotOwnedSince(new KeyInterval(key, ByteString.Empty), keys.RevisionOf(key)),
                    },
                    Failure = { requests.AskOwner(key) },
                },
                caller,
                cancellation);
            if (!response.Succeeded)
            {
                await WaitGivenUpAsync(key, response.Header.Revision, cancellation);
            }
        }

        return newest;
    }

    // Starts at a put of the owner key, not after it: the members answer no progress request of a stream while one of
    // its watches starts in the future, and the stream serves the proxy's clients too.
    private IAsyncEnumerable<WatchResponse> WatchOwnerAsync(
        ByteString key, long written, CancellationToken cancellation) =>
        client.Watch.WatchAsync(requests.OwnerKey(key), new WatchOptions { StartRevision = written }, cancellation);

    // A member has certainly not carried out a request that it refused in these words. A code proves nothing: a write
    // that crosses the quota is applied and then fails, and so does one whose answer is too long.
    private static bool IsRefusal(Exception problem) => problem is EtcdException
    {
        Description: EtcdErrors.PermissionDenied or EtcdErrors.UserEmpty or EtcdErrors.InvalidAuthToken
            or EtcdErrors.AuthOldRevision or EtcdErrors.TooManyRequests or EtcdErrors.RequestTooLarge
            or EtcdErrors.TooManyOperations or EtcdErrors.NotSupportedForLearner,
    };

    private async Task<RangeResponse> AcquireAsync(ByteString key, long lease, ForwardedCaller caller)
    {
        keys.BeginChange(key);
        try
        {
            var response = await members.TxnAsync(requests.Acquire(key, lease), caller, session.Stopping);
            var answer = response.Responses[0].ResponseRange;
            answer.Header = response.Header;

            // Only a new owner key counts. Under an old one, a write of unknown outcome may still arrive.
            if (response.Succeeded)
            {
                var evicted = keys.Add(key, answer);
                if (session.Lease != lease)
                {
                    keys.Evict(key, answer.Header.Revision);
                }

                _ = Task.Run(() => KeepAsync(key, answer.Header.Revision, evicted), CancellationToken.None);
            }

            return answer;
        }
        catch (Exception problem) when (!IsRefusal(problem))
        {
            // The owner key may exist, or appear later. Only the end of its lease rules that out.
            keys.Shun(key);
            session.Abandon(lease);
            throw;
        }
        finally
        {
            keys.EndChange(key);
        }
    }

    // Gives a key up when another client asks for it, or when the proxy no longer answers for it.
    private async Task KeepAsync(ByteString key, long acquired, Task evicted)
    {
        using var stop = new CancellationTokenSource();
        var asked = UntilAskedAsync(key, acquired, stop.Token);
        await Task.WhenAny(asked, evicted);
        keys.Evict(key, acquired);
        await stop.CancelAsync();

        // If the watch has failed, it is no longer known what happens to the owner key.
        await asked.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await GiveUpAsync(key, acquired);
    }

    private async Task UntilAskedAsync(ByteString key, long acquired, CancellationToken cancellation)
    {
        await foreach (var batch in WatchOwnerAsync(key, acquired, cancellation))
        {
            if (batch.Events.Any(static change =>
                change.Type == Event.Types.EventType.Delete || change.Kv.Value.Equals(LeasingRequests.Revoke)))
            {
                return;
            }
        }
    }

    private async Task GiveUpAsync(ByteString key, long before)
    {
        keys.BeginChange(key);
        try
        {
            await TellGivenUpAsync(key, before);
        }
        finally
        {
            keys.EndChange(key);
        }
    }

    private async Task TellGivenUpAsync(ByteString key, long before)
    {
        var request = new TxnRequest
        {
            Compare = { requests.IsNotOwnedSince(new KeyInterval(key, ByteString.Empty), before) },
            Success = { requests.GiveUp(key) },
        };
        while (!session.Stopping.IsCancellationRequested && session.Lease != 0)
        {
            try
            {
                await members.TxnAsync(request, ForwardedCaller.Nobody, session.Stopping);
                return;
            }
            catch (EtcdException)
            {
                // Others wait for the key, so try again until the session ends and its keys with it.
                await Task.Delay(Pause, time, session.Stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (Exception problem) when (problem is OperationCanceledException or ObjectDisposedException)
            {
                return;
            }
        }
    }
}
