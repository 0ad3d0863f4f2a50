using Google.Protobuf;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Simulation.Clients.Transport;
using Netcd.Simulation.Model;

namespace Netcd.Simulation.Clients.Checking;

/// <summary>Checks Range, RangeStream and transactions that only read against the model at their header's revision.</summary>
internal sealed class ReadCheck(EtcdModel model, AnswerJudge judge)
{
    public void Check(ClientCall call)
    {
        if (!judge.Screen(call))
        {
            return;
        }

        if (call.Status is { IsOK: true })
        {
            judge.Expect("read", call, At(call, call.Header));
        }
        else
        {
            CheckError(call, mayBeOvertaken: call.Request is TxnRequest);
        }
    }

    /// <summary>Checks a RangeStream.</summary>
    /// <param name="call">The call, which has ended.</param>
    /// <param name="merged">All its chunks, merged.</param>
    public void CheckStream(ClientCall call, RangeResponse merged)
    {
        var (request, status, header) = ((RangeRequest)call.Request, call.Status ?? ClientCall.Lost, merged.Header);
        if (!judge.Screen(call, status, header))
        {
            return;
        }

        var isUnsupported = request.SortTarget != RangeRequest.Types.SortTarget.Key
            || request.SortOrder == RangeRequest.Types.SortOrder.Descend
            || (request.MinModRevision | request.MaxModRevision | request.MinCreateRevision | request.MaxCreateRevision) != 0;
        if (status.IsOK)
        {
            merged.Header = null;
            judge.Expect("read", call, At(call, header), merged);
            judge.Require(!isUnsupported, call, "was served, but its order or filter cannot hold across chunks");
        }
        else if (status.Code == StatusCode.Unimplemented)
        {
            judge.Justify(call, status, isUnsupported);
        }
        else
        {
            CheckError(call, mayBeOvertaken: true);
        }
    }

    // The read has seen at least the compactions before its revision, and those before the call.
    private ModelAnswer At(ClientCall call, ResponseHeader? header)
    {
        if (header is not { Revision: > 0 })
        {
            judge.Fail("read", call, "the answer has no revision");
            return new ModelAnswer(Status.OK);
        }

        return ModelValidation.Check(call.Request) is { } invalid
            ? new ModelAnswer(invalid)
            : model.Read(call.Request, header.Revision, model[Math.Max(call.FirstIndex, model.IndexOf(header.Revision))].CompactRevision);
    }

    // A read in several steps fails if compactions pass the revision at which it began (docs/developers/internal-limits.md).
    private void CheckError(ClientCall call, bool mayBeOvertaken)
    {
        IMessage request = call.Request;
        var (status, compacted) = (call.Status, model.Now.CompactRevision);
        judge.Justify(call, status, status == ModelValidation.Check(request)
            || (mayBeOvertaken && status == ModelErrors.Compacted && compacted > model[call.FirstIndex].Revision)
            || model.AnySince(call.FirstIndex, moment => model.Read(request, moment.Revision, moment.CompactRevision).Status == status
                || (status == ModelErrors.Compacted && model.Read(request, moment.Revision, compacted).Status == status)));
    }
}
