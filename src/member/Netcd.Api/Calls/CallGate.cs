using System.Text;
using System.Text.Unicode;
using Netcd.Api.Errors;
using Netcd.Api.Metrics;
using Netcd.Base.Metrics;
using Netcd.Grpc;
using Netcd.Server;

namespace Netcd.Api.Calls;

/// <summary>
/// Checks that apply to every call before its method runs, in etcd's order: capability, learner, client version, leader
/// (server/etcdserver/api/v3rpc/interceptor.go). Null means that the call may continue.
/// </summary>
internal sealed class CallGate(IMember member, ApiMetrics metrics)
{
    private const int AgentBytesMax = 100;

    private static readonly Status NoLeader = ErrorTable.For(Refusal.NoLeader);

    // The first version whose clients know the new status code for calls that a learner rejects.
    private static readonly Version LearnerCodeChanged = new(3, 6);

    private volatile VersionCounter? _lastUnary;
    private volatile VersionCounter? _lastStream;

    /// <param name="head">The call's request headers.</param>
    /// <param name="servesLearner">False to reject the call if this member is a learner.</param>
    /// <param name="isStream">Whether the method is a streaming one.</param>
    public Status? Check(in CallHead head, bool servesLearner, bool isStream)
    {
        head.Peer.Usage.Agent ??= AgentOf(head);
        if (member.State.IsQuarantined)
        {
            return ErrorTable.For(Refusal.Quarantined);
        }

        if (!member.IsCapable)
        {
            return ErrorTable.NotCapable;
        }

        if (!servesLearner && member.IsLearner)
        {
            return RefuseForLearner(head, isStream);
        }

        if (!head.Metadata.TryGetValue("client-api-version", out var version))
        {
            version = "unknown"u8;
        }
        else if (!Utf8.IsValid(version))
        {
            return ErrorTable.InvalidClientApiVersion;
        }

        Count(version, isStream);
        return LacksLeader(head) ? NoLeader : null;
    }

    /// <summary>Whether the call would be refused now, because it requires a leader.</summary>
    public bool LacksLeader(in CallHead head) => DemandsLeader(head) && member.Leader.IsNone;

    /// <summary>Whether the client wants an error if the member has no leader.</summary>
    public static bool DemandsLeader(in CallHead head) =>
        head.Metadata.TryGetValue("hasleader", out var value) && value.SequenceEqual("true"u8);

    private static string AgentOf(in CallHead head) =>
        head.Metadata.TryGetValue("user-agent", out var agent)
        || head.Metadata.TryGetValue("grpcgateway-user-agent", out agent)
            ? Encoding.UTF8.GetString(agent[..Math.Min(agent.Length, AgentBytesMax)])
            : "";

    // Clients with several endpoints try another member if they get the status code that their own version uses for
    // this. Watches and lease streams continue at another member only after Unavailable, whatever the client's version.
    private static Status RefuseForLearner(in CallHead head, bool isStream)
    {
        var knowsNewCode = head.Metadata.TryGetValue("client-api-version", out var text)
            && Version.TryParse(Encoding.UTF8.GetString(text), out var version)
            && version >= LearnerCodeChanged;
        return knowsNewCode && !isStream ? ErrorTable.NotSupportedForLearner : ErrorTable.NotServedByLearner;
    }

    // Nearly all calls come from clients of the same version, so remember the last counter.
    private void Count(ReadOnlySpan<byte> version, bool isStream)
    {
        var last = isStream ? _lastStream : _lastUnary;
        if (last is null || !version.SequenceEqual(last.Version))
        {
            var counter = metrics.ClientRequests.With(isStream ? "stream" : "unary", Encoding.UTF8.GetString(version));
            last = new VersionCounter(version.ToArray(), counter);
            if (isStream)
            {
                _lastStream = last;
            }
            else
            {
                _lastUnary = last;
            }
        }

        last.Counter.Increment();
    }

    private sealed record VersionCounter(byte[] Version, Counter Counter);
}
