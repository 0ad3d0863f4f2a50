using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Base.Metrics;
using Netcd.Base.Protobuf;
using Netcd.Base.Records;
using Netcd.State.Machine.Auth;
using Netcd.State.Machine.Requests;

namespace Netcd.Server.Loops.SlowRequests;

/// <summary>
/// Measures how long it takes to apply each entry. It logs entries that take too long or fail, and those whose request
/// was slow before. One thread at a time uses it. Upstream: server/etcdserver/util.go,
/// warnOfExpensiveRequest and warnOfFailedRequest; v3_server.go, raftRequestOnce.
/// </summary>
internal sealed class SlowApplyMonitor(
    TimeProvider time,
    TimeSpan tooLong,
    MemberMetrics metrics,
    Func<long> currentRevision,
    ulong clusterId,
    MemberId memberId,
    IMemberLog? log)
{
    private readonly Dictionary<(InternalRequestKind Kind, bool Succeeded), Histogram> _seconds = [];
    private (InternalRequestKind Kind, bool Succeeded, Histogram? Seconds) _last;

    /// <summary>Records the times of transactions.</summary>
    public TxnTimes Times { get; } = new(time);

    public long Start() => time.GetTimestamp();

    /// <summary>Handles the end of an entry with data; returns the time, which is the start of the next one.</summary>
    public long Applied(long start, in Entry entry, InternalRequestKind kind, in Outcome outcome)
    {
        var now = time.GetTimestamp();
        if (entry.Data.IsEmpty)
        {
            return now;
        }

        var took = time.GetElapsedTime(start, now);
        var isOk = outcome.Refusal is Refusal.None or Refusal.Compacted;
        SecondsOf(kind, isOk).Observe(took.TotalSeconds);
        var sinceProposal = TimeSpan.Zero;
        if (outcome.ProposedAt != 0)
        {
            sinceProposal = time.GetElapsedTime(outcome.ProposedAt, now);
            metrics.Requests.Proposal(kind, isApplied: true, sinceProposal);
        }

        if (took > tooLong)
        {
            metrics.SlowApplies.Increment();
            Warn("apply request took too long", kind, entry, outcome, took, isSlow: true);
        }

        if (!isOk)
        {
            Warn("failed to apply request", kind, entry, outcome, took, isSlow: false);
        }
        else if (sinceProposal > StepTrace.Threshold)
        {
            Trace(kind, entry, outcome, start, now);
        }

        return now;
    }

    /// <summary>Notes whether a leader's snapshot is being installed.</summary>
    public void Installing(bool isUnderWay) => metrics.IsInstallingSnapshot = isUnderWay;

    /// <summary>Handles the end of a physical compaction, before its request is answered.</summary>
    public void Compacted(long proposed, long applied, long compacted, long revision)
    {
        var now = time.GetTimestamp();
        if (time.GetElapsedTime(proposed, now) > StepTrace.Threshold)
        {
            Write(
                new StepTrace("compact", time, proposed)
                    .Detail("revision", compacted)
                    .Detail("response_revision", revision)
                    .Step("process raft request", applied)
                    .Step("physically apply compaction", now),
                now);
        }
    }

    private Histogram SecondsOf(InternalRequestKind kind, bool isOk)
    {
        if (_last.Seconds is { } last && _last.Kind == kind && _last.Succeeded == isOk)
        {
            return last;
        }

        if (!_seconds.TryGetValue((kind, isOk), out var histogram))
        {
            _seconds[(kind, isOk)] = histogram = metrics.ApplySeconds(kind, isOk);
        }

        _last = (kind, isOk, histogram);
        return histogram;
    }

    private void Warn(
        string message, InternalRequestKind kind, in Entry entry, in Outcome outcome, TimeSpan took, bool isSlow)
    {
        if (log?.IsEnabled(RaftLogLevel.Warning) != true)
        {
            return;
        }

        List<(string Key, object? Value)> fields = [("took", took)];
        if (isSlow)
        {
            fields.Add(("expected-duration", tooLong));
            fields.Add(("prefix", ""));
        }

        fields.Add(("request", RequestText.OfEntry(entry.Data.Span)));
        fields.Add(("response", SizeOfAnswer(kind, entry, outcome) is { } size ? $"size:{size}" : ""));
        if (outcome.Refusal != Refusal.None)
        {
            fields.Add(("error", RefusalText.Of(outcome.Refusal)));
        }

        log.Log(RaftLogLevel.Warning, message, [.. fields]);
    }

    // Size of etcd's answer at this point, where headers are only complete if the request itself sets no revision.
    private long? SizeOfAnswer(InternalRequestKind kind, in Entry entry, in Outcome outcome)
    {
        var revision = outcome.Revision != 0 ? outcome.Revision : currentRevision();
        var small = ProtoSize.Int64(3, revision);
        var whole = ProtoSize.UInt64(1, clusterId) + ProtoSize.UInt64(2, memberId.Value) + small
            + ProtoSize.UInt64(4, entry.Term.Value);
        var isRefused = outcome.Refusal is not (Refusal.None or Refusal.NoSpace);
        return kind switch
        {
            InternalRequestKind.LeaseGrant when outcome.Refusal is Refusal.LeaseExists or Refusal.LeaseTtlTooLarge => 0,
            InternalRequestKind.LeaseRevoke when outcome.Refusal == Refusal.LeaseNotFound =>
                ProtoSize.Delimited(1, whole),
            _ when isRefused => null,
            InternalRequestKind.Put or InternalRequestKind.DeleteRange or InternalRequestKind.Txn
                or InternalRequestKind.Compaction => ProtoSize.Delimited(1, small) + outcome.BodyBytes,
            InternalRequestKind.Alarm => outcome.BodyBytes,
            InternalRequestKind.LeaseGrant or InternalRequestKind.LeaseRevoke or InternalRequestKind.LeaseCheckpoint =>
                ProtoSize.Delimited(1, whole) + outcome.BodyBytes,
            _ when AuthApplier.Handles(kind) => ProtoSize.Delimited(1, whole) + outcome.BodyBytes,
            _ => null,
        };
    }

    // Logs how long the request took to get here, and what was done with it.
    private void Trace(InternalRequestKind kind, in Entry entry, in Outcome outcome, long start, long now)
    {
        if (log?.IsEnabled(RaftLogLevel.Information) != true || outcome.IsPhysical || kind == InternalRequestKind.V2)
        {
            return;
        }

        var request = InternalRequestView.Parse(entry.Data.Span).Message;
        StepTrace trace;
        switch (kind)
        {
            case InternalRequestKind.Put:
                trace = new StepTrace("put", time, outcome.ProposedAt)
                    .Detail("key", PutRequestView.Parse(request).Key)
                    .Detail("req_size", request.Length)
                    .Detail("response_revision", outcome.Revision)
                    .Step("process raft request", start)
                    .Step("store kv pair into bolt db", now);
                break;
            case InternalRequestKind.Txn:
                var txn = TxnRequestView.Parse(request);
                trace = new StepTrace("transaction", time, outcome.ProposedAt).Detail("read_only", value: false);

                // For a put, the revision comes first.
                var hasPut = Times.HasPut(txn);
                _ = hasPut ? trace.Detail("response_revision", outcome.Revision) : trace;
                trace.Detail("number_of_response", Times.ResponsesOf(txn));
                _ = hasPut ? trace : trace.Detail("response_revision", outcome.Revision);
                trace.Step("process raft request", start);
                Times.StepsOf(txn).ForEach(step => trace.Step(step));
                trace.Step("assemble the response", now);
                break;
            case InternalRequestKind.Compaction:
                trace = new StepTrace("compact", time, outcome.ProposedAt)
                    .Detail("revision", CompactionRequestView.Parse(request).Revision)
                    .Detail("response_revision", outcome.Revision)
                    .Step("process raft request", start)
                    .Step("check and update compact revision", now);
                break;
            default:
                return;
        }

        Write(trace, now);
    }

    private void Write(StepTrace trace, long now)
    {
        var (message, fields) = trace.Line(now);
        log?.Log(RaftLogLevel.Information, message, fields);
    }
}

/// <summary>The outcome of the last applied entry.</summary>
/// <param name="Refusal">Why its request was refused.</param>
/// <param name="Revision">Revision for the answer's header; 0 means the store's.</param>
/// <param name="BodyBytes">Length of the answer after the header.</param>
/// <param name="ProposedAt">Timestamp of its proposal; 0 if nobody on this member waited for it.</param>
/// <param name="IsPhysical">Whether it is a compaction that is answered when it is finished.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct Outcome(
    Refusal Refusal, long Revision, long BodyBytes, long ProposedAt, bool IsPhysical = false);
