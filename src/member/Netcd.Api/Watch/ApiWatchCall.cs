using Netcd.Api.Calls;
using Netcd.Api.Errors;
using Netcd.Api.Requests;
using Netcd.Api.Wire;
using Netcd.Base.Buffers;
using Netcd.Grpc;
using Netcd.State.Machine.Auth;
using Netcd.Store.Watch;

namespace Netcd.Api.Watch;

/// <summary>
/// A Watch call: reads requests, passes them to the hub, and sends the hub's responses and events. The call continues
/// after the client has sent its last message. Upstream: server/etcdserver/api/v3rpc/watch.go.
/// </summary>
internal sealed class ApiWatchCall : ApiStreamCall, IWatchSink
{
    private readonly WatchStream _stream;
    private readonly int _tokenLosses;

    public ApiWatchCall(ApiWatchMethod method, StreamOut output, in CallHead head)
        : base(method, output, RequestShapes.WatchRequest, head)
    {
        _tokenLosses = Api.Member.Tokens.Losses;
        _stream = Api.Member.Watchers.OpenStream(this);
    }

    bool IWatchSink.Compresses => Compresses;

    public override void OnWritable() => _stream.OnWritable();

    bool IWatchSink.TryWrite(ReadOnlySpan<byte> head, SharedBytes? body) => TryWrite(head, body);

    bool IWatchSink.TryHold() => TryHold();

    void IWatchSink.SendHeld() => SendHeld();

    protected override void Receive(ReadOnlySpan<byte> message)
    {
        // In this situation etcd stops reading from the connection, which other calls of the client may share.
        if (_stream.Waiting - _stream.Allowance >= ApiLimits.WatchRequestsPending)
        {
            Finish(ErrorTable.WatchRequestsTooMany);
            return;
        }

        var request = WatchRequestView.Parse(message);
        switch (request.Kind)
        {
            case WatchRequestKind.Create:
                Create(WatchCreateView.Parse(request.Message));
                break;
            case WatchRequestKind.Cancel:
                _stream.Cancel(WatchRequestView.ParseCancel(request.Message));
                break;
            case WatchRequestKind.Progress:
                _stream.RequestProgress();
                break;
        }
    }

    protected override void Close() => _stream.Close();

    // Check the range as the client sent it. etcd up to 3.5.30 and 3.6.11 first converted "all keys from here on" to a
    // single key, and then allowed access to all of them (CVE-2026-73499).
    private Status? CheckUser(in WatchCreateView create)
    {
        var auth = Api.Member.Auth;
        if (!auth.IsEnabled)
        {
            return null;
        }

        if (Admit(out var caller) is { } status)
        {
            return status;
        }

        var key = create.Key.IsEmpty ? "\0"u8 : create.Key;
        var refusal = new Permissions(auth, Api.Member.Lessor, caller.At(auth)).Read(key, create.RangeEnd);
        return refusal == Refusal.None ? null : ErrorTable.For(refusal);
    }

    // Go's client logs in only for a new stream, so every later watch on this one would fail.
    private void Refuse(Status refusal)
    {
        if (refusal == ErrorTable.For(Refusal.InvalidAuthToken) && _tokenLosses != Api.Member.Tokens.Losses)
        {
            Finish(ErrorTable.TokenLost);
        }
        else
        {
            _stream.Refuse(ErrorTable.AsText(refusal));
        }
    }

    private void Create(in WatchCreateView create)
    {
        if (create.StartRevision < 0)
        {
            _stream.Refuse(ErrorTable.WatchCompactedReason);
            return;
        }

        if (CheckUser(create) is { } refusal)
        {
            Refuse(refusal);
            return;
        }

        var filters = (create.NoPut ? WatchFilters.NoPut : WatchFilters.None)
            | (create.NoDelete ? WatchFilters.NoDelete : WatchFilters.None);
        _stream.Create(new WatchRequest
        {
            Key = create.Key,
            RangeEnd = create.RangeEnd,
            StartRevision = create.StartRevision,
            WatchId = create.WatchId,
            Filters = filters,
            PrevKv = create.PreviousWanted,
            ProgressNotify = create.ProgressNotify,
            Fragment = create.Fragment,
        });
    }
}
