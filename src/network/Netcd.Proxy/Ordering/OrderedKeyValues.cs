using Netcd.Client;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Calls;
using Netcd.Proxy.Kv;

namespace Netcd.Proxy.Ordering;

/// <summary>
/// Makes sure that serializable reads never go back in time: if a response is older than an earlier one, the request is
/// sent to another member. Source: client/v3/ordering. etcd's own proxy wraps methods that it then does not call, so
/// its flag only makes it wait at the start.
/// </summary>
/// <param name="members">The next layer of key-value operations.</param>
/// <param name="endpoints">Returns the number of endpoints.</param>
internal sealed class OrderedKeyValues(IKeyValues members, Func<int> endpoints) : IKeyValues
{
    // Number of requests to each endpoint before the caller gets an error.
    private const int Rounds = 5;

    private const string NoGreaterRevision =
        "etcdclient: no cluster members have a revision higher than the previously received revision";

    private long _revision;

    public Task<RangeResponse> RangeAsync(
        RangeRequest request, ForwardedCaller caller, CancellationToken cancellation) =>
        AskAsync(
            () => members.RangeAsync(request, caller, cancellation), static response => response.Header.Revision);

    public Task<TxnResponse> TxnAsync(TxnRequest request, ForwardedCaller caller, CancellationToken cancellation) =>
        IsStaleRead(request)
            ? AskAsync(
                () => members.TxnAsync(request, caller, cancellation), static response => response.Header.Revision)
            : NoteAsync(members.TxnAsync(request, caller, cancellation), static response => response.Header.Revision);

    public Task<PutResponse> PutAsync(PutRequest request, ForwardedCaller caller, CancellationToken cancellation) =>
        NoteAsync(members.PutAsync(request, caller, cancellation), static response => response.Header.Revision);

    public Task<DeleteRangeResponse> DeleteRangeAsync(
        DeleteRangeRequest request, ForwardedCaller caller, CancellationToken cancellation) =>
        NoteAsync(
            members.DeleteRangeAsync(request, caller, cancellation), static response => response.Header.Revision);

    public Task<CompactionResponse> CompactAsync(
        CompactionRequest request, ForwardedCaller caller, CancellationToken cancellation) =>
        members.CompactAsync(request, caller, cancellation);

    // A request that writes goes through the leader, and must be made only once.
    private static bool IsStaleRead(TxnRequest request) => request.Success.Concat(request.Failure).All(
        static operation => operation.RequestRange is { Serializable: true });

    private async Task<T> AskAsync<T>(Func<Task<T>> ask, Func<T, long> revisionOf)
    {
        var before = Volatile.Read(ref _revision);
        for (var attempt = 0; attempt <= Rounds * Math.Max(1, endpoints()); attempt++)
        {
            var response = await ask();
            if (revisionOf(response) >= before)
            {
                Note(revisionOf(response));
                return response;
            }
        }

        throw new EtcdException(StatusCode.Unknown, NoGreaterRevision);
    }

    private async Task<T> NoteAsync<T>(Task<T> answer, Func<T, long> revisionOf)
    {
        var response = await answer;
        Note(revisionOf(response));
        return response;
    }

    private void Note(long revision)
    {
        var known = Volatile.Read(ref _revision);
        while (revision > known)
        {
            var seen = Interlocked.CompareExchange(ref _revision, revision, known);
            if (seen == known)
            {
                return;
            }

            known = seen;
        }
    }
}
