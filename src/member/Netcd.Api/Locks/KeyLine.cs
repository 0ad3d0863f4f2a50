using System.Globalization;
using Google.Protobuf;
using Netcd.Api.Errors;
using Netcd.Api.Inner;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;

namespace Netcd.Api.Locks;

/// <summary>
/// The keys under a name: one for each lease that wants to own the name, in the order of their creation. The oldest key
/// owns it. Upstream: key.go, mutex.go, election.go and session.go in client/v3/concurrency.
/// </summary>
internal sealed class KeyLine(InnerCaller caller, ByteString prefix)
{
    private const long SessionSeconds = 60;

    // The key of a call that entered at this member before. It may be gone, or younger than the own one.
    private ByteString? _ahead;

    /// <summary>Whether another call of this member was waiting when this one entered.</summary>
    public bool IsContended => _ahead is not null;

    /// <summary>Returns the keys under the name in a client's request.</summary>
    public static KeyLine Of(InnerCaller caller, ByteString name) =>
        new(caller, ByteString.CopyFrom([.. name.Span, (byte)'/']));

    /// <summary>Returns the key of a lease.</summary>
    public ByteString KeyOf(long lease)
    {
        // Format negative numbers like Go's %x.
        var digits = lease < 0
            ? "-" + unchecked((ulong)-lease).ToString("x", CultureInfo.InvariantCulture)
            : lease.ToString("x", CultureInfo.InvariantCulture);
        return ByteString.CopyFrom([.. prefix.Span, .. System.Text.Encoding.ASCII.GetBytes(digits)]);
    }

    /// <summary>Returns the given lease, or grants a new one that nobody keeps alive.</summary>
    public async Task<long> SessionAsync(long lease) =>
        lease != 0 ? lease : (await caller.GrantAsync(new LeaseGrantRequest { TTL = SessionSeconds })).ID;

    /// <summary>Begins a wait, which must end with <see cref="WinAsync"/> or <see cref="LeaveAsync"/>.</summary>
    public async Task EnterAsync(ByteString key, CancellationToken cancellation)
    {
        await caller.Claims.EnterAsync(key, cancellation);
        _ahead = caller.Tails.Join(prefix, key);
    }

    /// <summary>Returns a request that reads the oldest key.</summary>
    public RangeRequest Oldest() => Read(RangeRequest.Types.SortOrder.Ascend);

    /// <summary>
    /// Returns the youngest key that is older than a revision, in the form of a read. If there is none, a key that was
    /// created at that revision owns the name.
    /// </summary>
    public Task<RangeResponse> NextOlderAsync(long createRevision)
    {
        var youngest = Read(RangeRequest.Types.SortOrder.Descend);
        youngest.MaxCreateRevision = createRevision - 1;
        return caller.RangeAsync(youngest);
    }

    /// <summary>
    /// Waits until a key is the oldest, and returns the header of the read that shows it. Returns null if the key was
    /// deleted during the wait, for example with its lease.
    /// </summary>
    public async Task<ResponseHeader?> UntilOldestAsync(
        ByteString key, long createRevision, CancellationToken cancellation)
    {
        // Any older key must go first. Finding the next older one takes a walk over all keys, so try the guess.
        if (_ahead is not null
            && await caller.RangeAsync(new RangeRequest { Key = _ahead, KeysOnly = true }) is { Kvs: [var ahead] } found
            && ahead.CreateRevision < createRevision)
        {
            await WaitForDeletionAsync(_ahead, found.Header.Revision, cancellation);
        }

        while (await NextOlderAsync(createRevision) is { Kvs.Count: > 0 } older)
        {
            // Watch only the next older key, so that a release wakes one waiter and not all.
            await WaitForDeletionAsync(older.Kvs[0].Key, older.Header.Revision, cancellation);
        }

        // A key that was created again is at the end of the queue.
        var own = await caller.RangeAsync(new RangeRequest { Key = key });
        cancellation.ThrowIfCancellationRequested();
        return own.Kvs.Count > 0 && own.Kvs[0].CreateRevision == createRevision ? own.Header : null;
    }

    /// <summary>
    /// Ends a wait without success, and deletes the key unless another call waits with it or was granted it.
    /// </summary>
    /// <param name="key">The key.</param>
    /// <param name="createRevision">When it was created; 0 if it may belong to an owner from before this call.</param>
    public Task LeaveAsync(ByteString key, long createRevision)
    {
        caller.Tails.Leave(prefix, key);
        return caller.Claims.GiveUpAsync(
            key,
            createRevision == 0
                ? null
                : owned => createRevision > owned ? TryDeleteAsync(key, createRevision) : Task.CompletedTask,
            createRevision);
    }

    /// <summary>Ends a wait with success. A newer key of a call that has given up is still deleted.</summary>
    public Task WinAsync(ByteString key, long createRevision)
    {
        caller.Tails.Leave(prefix, key);
        caller.Claims.Adopt(key, createRevision);
        return caller.Claims.GiveUpAsync(key, null);
    }

    private async Task TryDeleteAsync(ByteString key, long createRevision)
    {
        try
        {
            await caller.UndoAsync(new TxnRequest
            {
                Compare = { KeyCompare.CreatedAt(key, createRevision) },
                Success = { new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = key } } },
            });
        }
        catch (InnerCallException)
        {
            // This member cannot write now, and must not try later: by then the client may have repeated its call at
            // another member, and own the name with this key.
        }
    }

    private async Task WaitForDeletionAsync(ByteString key, long revision, CancellationToken cancellation)
    {
        using var watch = caller.Watch(new WatchCreateRequest { Key = key, StartRevision = revision });
        while (await watch.NextAsync(cancellation) is { } response)
        {
            if (response.Events.Any(static change => change.Type == Event.Types.EventType.Delete))
            {
                return;
            }

            if (response.Canceled)
            {
                throw new InnerCallException(response.CompactRevision != 0
                    ? ErrorTable.Plain(ErrorTable.WatchCompactedReason)
                    : new Status(StatusCode.FailedPrecondition, response.CancelReason));
            }
        }

        throw new InnerCallException(ErrorTable.LostWatcher);
    }

    private RangeRequest Read(RangeRequest.Types.SortOrder order) => new()
    {
        Key = prefix,
        RangeEnd = ByteString.CopyFrom([.. prefix.Span[..^1], (byte)(prefix.Span[^1] + 1)]),
        Limit = 1,
        SortOrder = order,
        SortTarget = RangeRequest.Types.SortTarget.Create,
    };
}
