using Netcd.Api.Access;
using Netcd.Api.Errors;
using Netcd.Grpc;
using Netcd.Server;

namespace Netcd.Api.Kv;

/// <summary>
/// A read-only Txn call that waits for its read index or a worker. Keeps a copy of the request until it is answered.
/// </summary>
internal sealed class TxnCall : IReadWaiter
{
    private readonly TxnMethod _method;
    private readonly CallTicket _ticket;
    private readonly byte[] _request;
    private readonly Credentials _credentials;
    private CallerIdentity _caller;
    private ReadTimes _times;

    /// <inheritdoc cref="RangeCall(RangeMethod, CallTicket, ReadOnlySpan{byte}, Credentials)"/>
    public TxnCall(TxnMethod method, CallTicket ticket, ReadOnlySpan<byte> message, Credentials credentials)
    {
        _method = method;
        _ticket = ticket;
        _credentials = credentials;
        _request = message.ToArray();
        _times.Started = method.Now;
    }

    public ReadOnlyMemory<byte> Request => _request;

    /// <summary>Whether it has only a few steps, each with one key. It then need not wait behind long reads.</summary>
    public bool IsSmall { get; init; }

    /// <inheritdoc cref="RangeCall(RangeMethod, CallTicket, ReadOnlySpan{byte}, in CallerIdentity)"/>
    public TxnCall(TxnMethod method, CallTicket ticket, ReadOnlySpan<byte> message, in CallerIdentity caller)
        : this(method, ticket, message, Credentials.None) => _caller = caller;

    public void Ready()
    {
        _times.Agreed = _method.Now;
        _method.ContinueIn(_method.ShortWork, _ticket, Admit);
    }

    public void Refused(Refusal refusal) =>
        _method.Complete(_ticket, ErrorTable.For(refusal));

    /// <summary>Passes the call to a thread for long reads. The caller flushes.</summary>
    public void ReadOnWorker() => _method.ContinueIn(_method.LongReads, _ticket, Read);

    private void Admit()
    {
        if (_method.AdmitLater(_credentials, out _caller) is { } refusal)
        {
            _method.Complete(_ticket, refusal);
        }
        else if (IsSmall)
        {
            Read();
        }
        else
        {
            ReadOnWorker();
        }
    }

    private void Read() => _method.Read(_request, _caller, _ticket, _times);
}
