using Netcd.Api.Access;
using Netcd.Api.Errors;
using Netcd.Grpc;
using Netcd.Server;
using Netcd.Server.SlowRequests;

namespace Netcd.Api.Kv;

/// <summary>
/// A Range call that waits for its read index or a worker. Keeps a copy of the request until it is answered.
/// </summary>
internal sealed class RangeCall : IReadWaiter
{
    private readonly RangeMethod _method;
    private readonly CallTicket _ticket;
    private readonly byte[] _request;
    private readonly Credentials _credentials;
    private CallerIdentity _caller;
    private ReadTimes _times;

    /// <param name="method">The method that the call belongs to.</param>
    /// <param name="ticket">The call to reply to.</param>
    /// <param name="message">The request, which is copied.</param>
    /// <param name="credentials">Identifies the caller after the wait for the read index.</param>
    public RangeCall(RangeMethod method, CallTicket ticket, ReadOnlySpan<byte> message, Credentials credentials)
    {
        _method = method;
        _ticket = ticket;
        _credentials = credentials;
        _request = message.ToArray();
        _times.Started = method.Now;
    }

    public ReadOnlyMemory<byte> Request => _request;

    /// <inheritdoc cref="RangeCall(RangeMethod, CallTicket, ReadOnlySpan{byte}, Credentials)"/>
    /// <param name="caller">The caller, who is already known.</param>
    public RangeCall(RangeMethod method, CallTicket ticket, ReadOnlySpan<byte> message, in CallerIdentity caller)
        : this(method, ticket, message, Credentials.None) => _caller = caller;

    /// <summary>Called by a loop of the member, which neither a long read nor many brief ones may hold up.</summary>
    public void Ready()
    {
        _times.Agreed = _method.Now;
        if (_request.Length <= ApiLimits.LoopReadBytesMax && _method.MayReadOnLoop(_times.Agreed))
        {
            ReadBriefly();
        }
        else
        {
            _method.ContinueIn(_method.ShortWork, _ticket, ReadBriefly);
        }
    }

    public void Refused(Refusal refusal)
    {
        _method.NoteRefused(_request, _times, RefusalText.Of(refusal));
        _method.Complete(_ticket, ErrorTable.For(refusal));
    }

    /// <summary>Passes the call to a thread for long reads. The caller flushes.</summary>
    public void ReadOnWorker() => _method.ContinueIn(_method.LongReads, _ticket, () => TryRead(isBrief: false));

    private void ReadBriefly()
    {
        if (_method.AdmitLater(_credentials, out _caller) is { } refusal)
        {
            _method.NoteRefused(_request, _times, ErrorTable.OwnText(refusal));
            _method.Complete(_ticket, refusal);
        }
        else if (!TryRead(isBrief: true))
        {
            ReadOnWorker();
        }
    }

    private bool TryRead(bool isBrief) => _method.TryRead(_request, _caller, _ticket, _times, isBrief);
}
