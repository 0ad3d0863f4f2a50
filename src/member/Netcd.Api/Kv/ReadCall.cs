using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Errors;
using Netcd.Base;
using Netcd.Grpc;
using Netcd.Server.Loops;
using Netcd.Server.Loops.SlowRequests;

namespace Netcd.Api.Kv;

/// <summary>
/// A Range or read-only Txn call that waits for its read index or a worker. Keeps a copy of the request until it is
/// answered.
/// </summary>
internal sealed class ReadCall<TMethod>(ApiContext api, TMethod method, CallTicket ticket, ReadOnlySpan<byte> message)
    : IReadWaiter
    where TMethod : ApiUnaryMethod, IReadMethod
{
    private readonly byte[] _request = message.ToArray();
    private Credentials _credentials = Credentials.None;
    private CallerIdentity _caller;
    private ReadTimes _times = new() { Started = api.Time.GetTimestamp() };

    /// <summary>Whether the read is known to be long, so that a brief one is not tried.</summary>
    public bool IsLong { get; init; }

    public bool IsAbandoned => ticket.IsAbandoned;

    /// <summary>Waits for the read index, and identifies the caller only then.</summary>
    public CallStep WaitForReadIndex(in CallHead head, ref ReplyWriter reply)
    {
        _credentials = api.Callers.WaitingCredentialsOf(head);
        reply.Keep(_request);
        api.Member.ReadIndex(this);
        AnswerBatch.Flush();
        return CallStep.Pending;
    }

    /// <summary>Passes the call of a caller who is already known to a thread for long reads.</summary>
    public CallStep WaitForWorker(in CallerIdentity caller, ref ReplyWriter reply)
    {
        _caller = caller;
        reply.Keep(_request);
        ReadOnWorker();
        AnswerBatch.Flush();
        return CallStep.Pending;
    }

    /// <summary>Called by a loop of the member, which neither a long read nor many brief ones may hold up.</summary>
    public void Ready()
    {
        _times.Agreed = api.Time.GetTimestamp();
        if (_request.Length <= ApiLimits.LoopReadBytesMax && method.MayReadOnLoop(_times.Agreed))
        {
            try
            {
                ReadBriefly();
            }
            catch (CorruptionException damage)
            {
                method.Fail(ticket, damage);
            }
        }
        else
        {
            method.ContinueIn(api.ShortWork, ticket, ReadBriefly);
        }
    }

    public void Refused(Refusal refusal)
    {
        method.NoteRefused(_request, _times, RefusalText.Of(refusal));

        // A client that still listens has passed its deadline.
        method.Complete(ticket, refusal == Refusal.Canceled ? GrpcErrors.DeadlineExceeded : ErrorTable.For(refusal));
    }

    private void ReadBriefly()
    {
        if (method.AdmitLater(_credentials, out _caller) is { } refusal)
        {
            method.NoteRefused(_request, _times, ErrorTable.OwnText(refusal));
            method.Complete(ticket, refusal);
        }
        else if (IsLong || !method.TryRead(_request, _caller, ticket, _times, isBrief: true))
        {
            ReadOnWorker();
        }
    }

    private void ReadOnWorker() => method.ContinueIn(
        api.LongReads, ticket, () => method.TryRead(_request, _caller, ticket, _times, isBrief: false));
}
