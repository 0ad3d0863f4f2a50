using Google.Protobuf;
using Netcd.Client;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Calls;
using Netcd.Proxy.Kv;

namespace Netcd.Proxy.Leasing;

/// <summary>
/// Answers linearizable reads of single keys from memory. This is possible because the proxy owns these keys, and every
/// client that follows the protocol makes the owner give a key up before writing it. Source: client/v3/leasing. Unlike
/// there, each write is made only once (a put of a key without an owner is made twice there), a key that is attached to
/// a lease is given up, and calls with a token always read from a member.
/// </summary>
internal sealed class LeasingKeyValues : IKeyValues, IAsyncDisposable
{
    private readonly IKeyValues _members;
    private readonly LeasedKeys _keys;
    private readonly LeasingRequests _requests;
    private readonly LeasingSession _session;
    private readonly Ownership _ownership;
    private readonly LeasingTxn _txn;

    /// <param name="client">The members' client, within the proxy's namespace.</param>
    /// <param name="members">The next layer of key-value operations.</param>
    /// <param name="prefix">Prefix of the keys that record who owns other keys.</param>
    /// <param name="time">The clock.</param>
    public LeasingKeyValues(EtcdClient client, IKeyValues members, string prefix, TimeProvider time)
    {
        _members = members;
        _keys = new LeasedKeys(time);
        _requests = new LeasingRequests(prefix);
        _session = new LeasingSession(client, prefix, _keys, time);
        _ownership = new Ownership(client, members, _keys, _session, _requests, time);
        _txn = new LeasingTxn(members, _keys, _session, _ownership, _requests);
    }

    public ValueTask DisposeAsync() => _session.DisposeAsync();

    public async Task<RangeResponse> RangeAsync(
        RangeRequest request, ForwardedCaller caller, CancellationToken cancellation)
    {
        var isPlain = request.Revision == 0 && request.RangeEnd.IsEmpty && !request.Key.IsEmpty;
        if (!isPlain || caller.Token.Length > 0 || _session.Lease == 0)
        {
            return await _members.RangeAsync(request, caller, cancellation);
        }

        if (await _keys.ReadAsync(request, cancellation) is { } answer && _session.Lease != 0)
        {
            return answer;
        }

        return request.Serializable || !_keys.MayAcquire(request.Key)
            ? await _members.RangeAsync(request, caller, cancellation)
            : await _ownership.AcquireAsync(request, caller, cancellation);
    }

    public async Task<PutResponse> PutAsync(PutRequest request, ForwardedCaller caller, CancellationToken cancellation)
    {
        var response = await WriteAsync(
            new RequestOp { RequestPut = request }, request.Key, LeasingTxn.IsOrdinary(request), caller, cancellation);
        var answer = response.Responses[0].ResponsePut;
        answer.Header = response.Header;
        return answer;
    }

    public async Task<DeleteRangeResponse> DeleteRangeAsync(
        DeleteRangeRequest request, ForwardedCaller caller, CancellationToken cancellation)
    {
        var response = request.RangeEnd.IsEmpty
            ? await WriteAsync(
                new RequestOp { RequestDeleteRange = request }, request.Key, isOrdinary: true, caller, cancellation)
            : await DeleteManyAsync(request, caller, cancellation);
        var answer = response.Responses[0].ResponseDeleteRange;
        answer.Header = response.Header;
        return answer;
    }

    public Task<TxnResponse> TxnAsync(TxnRequest request, ForwardedCaller caller, CancellationToken cancellation) =>
        _txn.CommitAsync(request, caller, cancellation);

    public Task<CompactionResponse> CompactAsync(
        CompactionRequest request, ForwardedCaller caller, CancellationToken cancellation) =>
        _members.CompactAsync(request, caller, cancellation);

    // Writes a single key. The write succeeds only if nobody else owns the key. Otherwise the owner is asked to give it
    // up, and the write is repeated.
    private async Task<TxnResponse> WriteAsync(
        RequestOp write, ByteString key, bool isOrdinary, ForwardedCaller caller, CancellationToken cancellation)
    {
        if (key.IsEmpty)
        {
            throw new EtcdException(StatusCode.InvalidArgument, EtcdErrors.EmptyKey);
        }

        await _session.WaitStartedAsync(cancellation);
        var interval = new KeyInterval(key, ByteString.Empty);
        while (true)
        {
            TxnResponse response;
            using (_keys.Hold([interval]))
            {
                response = await TryWriteAsync(write, interval, isOrdinary, caller, cancellation);
                if (response.Succeeded)
                {
                    Keep(write, interval, isOrdinary, response.Header);
                    return response;
                }
            }

            await _ownership.WaitGivenUpAsync(key, response.Header.Revision, cancellation);
        }
    }

    private async Task<TxnResponse> TryWriteAsync(
        RequestOp write, KeyInterval interval, bool isOrdinary, ForwardedCaller caller, CancellationToken cancellation)
    {
        var request = new TxnRequest
        {
            Compare = { _requests.IsNotOwnedSince(interval, _keys.RevisionOf(interval.Key)) },
            Success = { write },
            Failure = { _requests.AskOwner(interval.Key) },
        };
        if (!isOrdinary)
        {
            request.Success.Add(_requests.GiveUp(interval.Key));
        }

        try
        {
            return await _members.TxnAsync(request, caller, cancellation);
        }
        catch
        {
            // The write may have happened.
            _keys.Evict([interval]);
            throw;
        }
    }

    private void Keep(RequestOp write, KeyInterval interval, bool isOrdinary, ResponseHeader header)
    {
        if (!isOrdinary)
        {
            _keys.Evict([interval]);
        }
        else if (write.RequestPut is { } put)
        {
            _keys.Put(put, header);
        }
        else
        {
            _keys.Delete(interval, header);
        }
    }

    private async Task<TxnResponse> DeleteManyAsync(
        DeleteRangeRequest request, ForwardedCaller caller, CancellationToken cancellation)
    {
        await _session.WaitStartedAsync(cancellation);
        var interval = new KeyInterval(request.Key, request.RangeEnd);
        while (true)
        {
            var newest = await _ownership.RevokeAsync(interval, caller, cancellation);
            using (_keys.Hold([interval]))
            {
                TxnResponse response;
                try
                {
                    response = await _members.TxnAsync(
                        new TxnRequest
                        {
                            Compare = { _requests.IsNotOwnedSince(interval, newest) },
                            Success = { new RequestOp { RequestDeleteRange = request } },
                        },
                        caller,
                        cancellation);
                }
                catch
                {
                    _keys.Evict([interval]);
                    throw;
                }

                if (response.Succeeded)
                {
                    _keys.Delete(interval, response.Header);
                    return response;
                }
            }
        }
    }
}
