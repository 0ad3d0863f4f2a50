using System.Runtime.CompilerServices;
using Google.Protobuf;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Calls;
using Netcd.Proxy.Kv;
using Netcd.Proxy.Logging;

namespace Netcd.Proxy.Watch;

/// <summary>The Watch service.</summary>
/// <param name="hub">All watched ranges.</param>
/// <param name="members">Checks who may read what.</param>
/// <param name="headers">Provides the headers of refusals.</param>
/// <param name="leader">Reports whether the members have a leader.</param>
/// <param name="log">The proxy's log.</param>
/// <param name="time">The clock.</param>
internal sealed class ProxyWatchMethod(
    ProxyWatchHub hub, IKeyValues members, MemberHeaders headers, LeaderProbe leader, ProxyLog log, TimeProvider time)
{
    private static readonly ByteString Zero = ByteString.CopyFrom(0);

    private readonly ConditionalWeakTable<object, WatchTurns> _turns = [];

    public ProxyWatchHub Hub { get; } = hub;

    public MemberHeaders Headers { get; } = headers;

    public ProxyLog Log { get; } = log;

    public TimeProvider Time { get; } = time;

    public WatchTurns TurnsOf(CallOutput call) => _turns.GetOrAdd(call.Connection, static _ => new WatchTurns());

    public void AddTo(MethodList methods) => methods.Stream("etcdserverpb.Watch", "Watch", Open);

    /// <summary>
    /// Asks a member whether the caller may read the range. Otherwise a watcher that joins a broadcast could receive
    /// events that its user must not read.
    /// </summary>
    /// <exception cref="Client.EtcdException">The caller is not allowed to read the range.</exception>
    public Task<RangeResponse> CheckAsync(
        WatchCreateRequest request, ForwardedCaller caller, CancellationToken cancellation) =>
        members.RangeAsync(
            new RangeRequest
            {
                Serializable = true,
                Key = request.Key.IsEmpty ? Zero : request.Key,
                RangeEnd = request.Key.IsEmpty ? Zero : request.RangeEnd,
                CountOnly = true,
                Limit = 1,
            },
            caller with { RequiresLeader = false },
            cancellation);

    private ProxyWatchCall Open(CallOutput output, ForwardedCaller caller)
    {
        var over = new CancellationTokenSource();
        if (caller.RequiresLeader)
        {
            leader.EndWhenLost(output, over.Token);
        }

        return new ProxyWatchCall(this, output, caller, over);
    }
}
