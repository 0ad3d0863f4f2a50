using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Errors;
using Netcd.Api.Validation;
using Netcd.Api.Wire;
using Netcd.Base;
using Netcd.Base.Buffers;
using Netcd.Grpc;
using Netcd.State.Machine.KeyValues;
using Netcd.State.Machine.Requests;
using Netcd.Store.Auth;
using Netcd.Store.Mvcc;
using Netcd.Store.Ranges;

namespace Netcd.Api.Kv;

/// <summary>
/// KV.Range. Brief reads run on the connection's thread, and copy directly from the store to the connection's output.
/// A read that turns out to take more work starts again on a worker. Responses over 64 KiB are read from the store
/// while the client receives them.
/// </summary>
/// <remarks>
/// Brief limits the work, not the answer: 101 records, about 1,000 keys or changes for the walk and for the count, and
/// no sort by value. A loop reads for 5 ms in one step.
/// </remarks>
internal sealed class RangeMethod(ApiContext api)
    : ApiUnaryMethod(api, Rpc.KvRange, RequestShapes.RangeRequest), IReadMethod
{
    // After a wait, answers up to this length are copied at once, which takes about as much memory as streaming them.
    // Nothing else limits it, because any number of a slow client's calls may be waiting already.
    private const int CopiedBytesMax = 512;

    public bool MayReadOnLoop(long now) => AnswerBatch.MayRead(Api, now);

    /// <summary>Notes a read that was refused after it had waited, and logs it if it was slow.</summary>
    public void NoteRefused(ReadOnlySpan<byte> message, in ReadTimes times, string error)
    {
        Api.Member.Metrics.Requests.Range(succeeded: false, Api.Time.GetElapsedTime(times.Started));
        Api.SlowReads.Refused(message, times, error);
    }

    public bool TryRead(
        ReadOnlySpan<byte> message, in CallerIdentity caller, CallTicket ticket, in ReadTimes times, bool isBrief)
    {
        var request = RangeRequestView.Parse(message);
        if (Api.Reads.Check(caller, request.Key, request.RangeEnd, out var judged) is { } refusal)
        {
            NoteRefused(message, times, ErrorTable.OwnText(refusal));
            Complete(ticket, refusal);
            return true;
        }

        var term = Api.Member.AppliedTerm;
        if (Select(message, request, judged, times, isBrief, out var selection) is { } problem)
        {
            Complete(ticket, problem);
            return true;
        }

        if (selection is null)
        {
            return false;
        }

        var length = SelectionSource.LengthOf(Api, selection, term);
        if (length > CopiedBytesMax)
        {
            Complete(ticket, OpenSource(selection, term));
            return true;
        }

        var answer = SharedBytes.Rent((int)length);
        try
        {
            SelectionSource.WriteWhole(Api, selection, term, answer.Span);
        }
        finally
        {
            selection.Release();
        }

        Complete(ticket, answer);
        return true;
    }

    protected override bool ServesLearner(ReadOnlySpan<byte> message) => RangeRequestView.Parse(message).IsSerializable;

    protected override CallStep Handle(
        in CallHead head, ReadOnlySpan<byte> message, ref ReplyWriter reply, CallTicket ticket)
    {
        var request = RangeRequestView.Parse(message);
        if (RequestRules.Check(request) is { } status)
        {
            return Refuse(ref reply, status);
        }

        if (!request.IsSerializable && !Api.Member.TryReadIndexNow())
        {
            return new ReadCall<RangeMethod>(Api, this, ticket, message).WaitForReadIndex(head, ref reply);
        }

        // Check the caller before looking at keys, because the time that this takes must not reveal their number
        // either.
        if (Admit(head, out var caller) is { } stranger)
        {
            return RefuseCaller(ref reply, stranger);
        }

        if (Api.Reads.Check(caller, request.Key, request.RangeEnd, out var judged) is { } refusal)
        {
            return RefuseCaller(ref reply, refusal);
        }

        var term = Api.Member.AppliedTerm;
        if (Select(message, request, judged, default, isBrief: true, out var selection) is { } problem)
        {
            return Refuse(ref reply, problem);
        }

        if (selection is null)
        {
            return new ReadCall<RangeMethod>(Api, this, ticket, message).WaitForWorker(caller, ref reply);
        }

        return AnswerWith(selection, term, ref reply);
    }

    // The check has taken far less time than the first bucket holds.
    private CallStep RefuseCaller(ref ReplyWriter reply, Status refusal)
    {
        Api.Member.Metrics.Requests.Range(succeeded: false, TimeSpan.Zero);
        return Refuse(ref reply, refusal);
    }

    private CallStep AnswerWith(RangeSelection selection, Term term, ref ReplyWriter reply)
    {
        var length = SelectionSource.LengthOf(Api, selection, term);
        if (length > IReplySink.InlineBytesMax)
        {
            return Answer(ref reply, OpenSource(selection, term));
        }

        try
        {
            SelectionSource.WriteWhole(Api, selection, term, reply.Message((int)length));
        }
        finally
        {
            selection.Release();
        }

        CountSent(length);
        return CallStep.Done;
    }

    // Without an error, the selection is null only if a brief read has given up.
    private Status? Select(
        ReadOnlySpan<byte> message,
        in RangeRequestView request,
        AuthState judged,
        in ReadTimes times,
        bool isBrief,
        out RangeSelection? selection)
    {
        var began = Api.Time.GetTimestamp();
        selection = null;
        StoreStatus status;
        try
        {
            status = Api.Member.Store.Range(RangeAnswer.Query(request) with { IsBrief = isBrief }, out selection);
        }
        catch (ObjectDisposedException)
        {
            // The member has closed its database.
            return ErrorTable.For(Refusal.Stopped);
        }

        var found = selection;
        if (status == StoreStatus.NotBrief)
        {
            return null;
        }

        var ended = Api.Time.GetTimestamp();
        Api.Metrics.RangeSeconds(status == StoreStatus.Ok)
            .Observe(Api.Time.GetElapsedTime(began, ended).TotalSeconds);
        var took = Api.Time.GetElapsedTime(times.Since(began), ended);
        Api.Member.Metrics.Requests.Range(status == StoreStatus.Ok, took);
        if (Api.SlowReads.IsSlow(took))
        {
            Api.SlowReads.Range(message, times, began, ended, status, found);
        }

        if (status != StoreStatus.Ok || found is null)
        {
            return ErrorTable.For(RangeAnswer.RefusalOf(status));
        }

        if (Api.Reads.CheckAgain(judged) is { } refusal)
        {
            found.Release();
            return refusal;
        }

        return null;
    }

    private SelectionSource OpenSource(RangeSelection selection, Term term)
    {
        selection.StreamSlowly();
        return new SelectionSource(Api, selection, term);
    }
}
