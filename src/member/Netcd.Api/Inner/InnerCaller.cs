using Google.Protobuf;
using Netcd.Api.Access;
using Netcd.Api.Errors;
using Netcd.Base;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;

namespace Netcd.Api.Inner;

/// <summary>
/// Calls methods of the API in a caller's name, with the caller's token and certificate, so that the caller's own
/// permissions apply. Errors are thrown as <see cref="InnerCallException"/>.
/// </summary>
internal sealed class InnerCaller(InnerMethods methods, in CallHead head)
{
    private const int UndoAttemptsMax = 10;

    private readonly PeerIdentity _peer = head.Peer;
    private IMetadata _metadata = new CallerMetadata(head.Metadata);

    /// <inheritdoc cref="InnerMethods.Claims"/>
    public KeyClaims<ByteString> Claims => methods.Claims;

    public QueueTails Tails => methods.Tails;

    /// <summary>
    /// Lets later calls outlive the caller's token, as an open watch does. They still need the user's permissions.
    /// </summary>
    public void KeepUser()
    {
        var call = new CallHead(methods.Txn, 0, _metadata, _peer);
        if (methods.Callers.Admit(AccessRule.User, call, out var caller) is null && caller.Name is { } name)
        {
            _metadata = new KnownCaller(name);
        }
    }

    public Task<RangeResponse> RangeAsync(RangeRequest request) =>
        CallAsync(methods.Range, request, RangeResponse.Parser);

    public Task<DeleteRangeResponse> DeleteAsync(ByteString key) =>
        CallAsync(methods.DeleteRange, new DeleteRangeRequest { Key = key }, DeleteRangeResponse.Parser);

    /// <param name="request">The transaction.</param>
    /// <param name="abandoned">Makes the call fail unless it is already proposed.</param>
    public Task<TxnResponse> TxnAsync(TxnRequest request, CancellationToken abandoned = default) =>
        CallAsync(methods.Txn, request, TxnResponse.Parser, abandoned: abandoned);

    /// <summary>
    /// Undoes a write of the caller. If the caller may no longer do that, the member does it in its own name.
    /// </summary>
    public async Task UndoAsync(TxnRequest request)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await CallAsync(methods.Txn, request, TxnResponse.Parser, attempt == 1 ? null : KnownCaller.Root);
                return;
            }
            catch (InnerCallException problem) when (attempt == 1
                ? problem.Status.Code != StatusCode.Unavailable
                : problem.Status == ErrorTable.For(Refusal.AuthOldRevision) && attempt < UndoAttemptsMax)
            {
                // Any change of users or roles refuses the requests that were under way, also those of root.
            }
        }
    }

    public Task<LeaseGrantResponse> GrantAsync(LeaseGrantRequest request) =>
        CallAsync(methods.LeaseGrant, request, LeaseGrantResponse.Parser);

    public InnerWatch Watch(WatchCreateRequest request) =>
        new(methods.Watch, new CallHead(methods.Watch, 0, _metadata, _peer), request);

    private async Task<T> CallAsync<T>(
        Method method, IMessage request, MessageParser<T> parser, IMetadata? metadata = null,
        CancellationToken abandoned = default)
        where T : IMessage<T>
    {
        var call = new InnerCall(abandoned);
        call.Invoke(method, new CallHead(method, 0, metadata ?? _metadata, _peer), request.ToByteArray());
        return parser.ParseFrom(await call.Answer);
    }
}
