using Microsoft.Extensions.Logging;
using Netcd.Api.Access;
using Netcd.Api.Auditing;
using Netcd.Api.Health;
using Netcd.Api.KeyLimits;
using Netcd.Api.Kv;
using Netcd.Api.Maintenance;
using Netcd.Api.Metrics;
using Netcd.Api.Responses;
using Netcd.Grpc;
using Netcd.Grpc.Counting;
using Netcd.Grpc.Server;
using Netcd.Scheduling;
using Netcd.Server;
using Netcd.Server.Loops;
using Netcd.State.Machine.Auth;
using Netcd.State.Machine.Requests;
using Netcd.Web.Metrics;

namespace Netcd.Api.Calls;

/// <summary>The state that all methods need. Created once at the start.</summary>
internal sealed class ApiContext(
    IMember member, ApiOptions options, ApiMetrics metrics, TimeProvider time, ILogger logger)
{
    public IMember Member { get; } = member;

    public ApiOptions Options { get; } = options;

    public ApiMetrics Metrics { get; private set; } = metrics;

    public TimeProvider Time { get; } = time;

    public ILogger Logger { get; } = logger;

    /// <summary>Receives the calls of the gateway, like those that the transport reports; null for none.</summary>
    public ICallObserver? Observer { get; init; }

    public required CallFaults Faults { get; init; }

    /// <summary>Runs calls that wait for a backend commit. On the thread pool they would block all others.</summary>
    public FairLane DiskWork { get; } =
        new(member.Runtime, "disk calls", ApiLimits.DiskThreads, ApiLimits.DiskCallsWaiting);

    /// <summary>Runs reads that may take long. On the thread pool they would hold up ticks and renewals.</summary>
    public FairLane LongReads { get; } =
        new(member.Runtime, "long reads", ApiLimits.LongReadThreads, ApiLimits.LongReadsWaiting);

    /// <summary>Runs short work of which a client may ask for any amount. It does not wait behind long reads.</summary>
    public FairLane ShortWork { get; } =
        new(member.Runtime, "short work", ApiLimits.ShortWorkThreads, ApiLimits.LongReadsWaiting);

    /// <summary>Makes the messages of backups and streamed lists. Each stream has one item at most.</summary>
    public FairLane Pumps { get; } =
        new(member.Runtime, "pumps", ApiLimits.LongReadThreads, WorkLanes.BoundedByCallers);

    /// <summary>
    /// Lists leases, or lists or checks their keys. That work makes large arrays, so more of it at once would only
    /// cause one garbage collection after the other.
    /// </summary>
    public FairLane LeaseWork { get; } =
        new(member.Runtime, "lease work", ApiLimits.ShortWorkThreads, ApiLimits.LongReadsWaiting);

    /// <summary>Checks the keys of large leases for renewals. Each stream has a few items at most.</summary>
    public FairLane LeaseChecks { get; } =
        new(member.Runtime, "lease checks", ApiLimits.ShortWorkThreads, WorkLanes.BoundedByCallers);

    public HeaderEncoder Header { get; } = new(member.ClusterId, member.Id);

    public CallGate Gate { get; private set; } = new(member, metrics);

    public AccessContext Access { get; } = new(member, options, time, logger);

    public CallerGate Callers => Access.Callers;

    public ReadGate Reads => Access.Reads;

    public TokenWaits TokenWaits => Access.Waits;

    public ServiceHealth Health { get; } = new(options.StopsOnDefragment, logger);

    /// <summary>First used at the start.</summary>
    public DefragmentMonitor Defragmentations => field ??= new(Metrics, Health);

    public SlowReads SlowReads { get; } = new(member, options.ApplyWarning, time, logger);

    public LeaderLossMonitor LeaderLoss { get; } = new(member, options.ElectionTimeout, time);

    public KeyLimitMonitor? KeyLimits { get; } =
        options.KeyLimits is { } limits ? new(member, limits, time, logger) : null;

    /// <summary>Returns a copy for calls that the API makes to itself, which are not in the metrics.</summary>
    public ApiContext Uncounted()
    {
        var copy = (ApiContext)MemberwiseClone();
        copy.Metrics = new ApiMetrics(new MetricsPage());
        copy.Gate = new CallGate(Member, copy.Metrics);
        return copy;
    }

    /// <summary>A certificate's name is a user only while authentication is on.</summary>
    public Author AuthorOf(in CallerIdentity caller, CallTicket ticket) =>
        new(Member.Auth.IsEnabled ? caller.Name : null, ticket.Owner.Sender as ConnectionUsage);

    /// <summary>Proposes a request in a caller's name. Returns the bytes that are written to the log.</summary>
    public ReadOnlyMemory<byte> Propose(
        InternalRequestKind kind, ReadOnlySpan<byte> message, in CallerIdentity caller, CallTicket ticket,
        IProposalWaiter waiter)
    {
        (ticket.Owner.Sender as ConnectionUsage)?.CountWrite();
        var id = Member.NextRequestId();
        Options.AccessLog?.Proposing(id, AuthorOf(caller, ticket));
        var named = caller.At(Member.Auth);
        var size = InternalRequestEncoder.Size(kind, message.Length, id, named.Name, named.Revision);
        var encoded = ProposalMemory.Take(size);
        InternalRequestEncoder.Write(encoded.Span, kind, message, id, named.Name, named.Revision);
        if (LoggedNames.AreUtf8(kind, message, named.Name))
        {
            Member.Propose(id, encoded, waiter);
        }
        else if (LoggedNames.AreUtf8OrKnown(kind, message, Member.Auth)
            && (LoggedNames.AreUtf8(kind, message, []) || Member.Judge(kind, message, named) == Refusal.None))
        {
            _ = ProposeOldNameAsync(id, encoded, waiter);
        }
        else
        {
            waiter.Refused(Refusal.NotUtf8);
        }

        return encoded;
    }

    // Earlier releases accepted any bytes as names. Their users go on working, and can be deleted, as long as no member
    // would end on the entry.
    private async Task ProposeOldNameAsync(ulong id, ReadOnlyMemory<byte> encoded, IProposalWaiter waiter)
    {
        if (await Member.MayLogAnyNameAsync())
        {
            Member.Propose(id, encoded, waiter);
        }
        else
        {
            waiter.Refused(Refusal.NotUtf8);
        }

        AnswerBatch.Flush();
    }
}
