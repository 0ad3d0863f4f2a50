using Microsoft.Extensions.Logging;
using Netcd.Peer.Connections;
using Netcd.Scheduling;

namespace Netcd.Peer;

/// <summary>The objects that all peers of one transport share.</summary>
internal sealed record PeerContext(
    HostGate Gate,
    IPeerNetwork Network,
    PeerHttp Http,
    PeerMetrics Metrics,
    TimeProvider Time,
    IRuntime Runtime,
    ILogger Logger,
    int MessageBytesMax,
    TimeSpan ReadTimeout,
    TimeSpan WriteTimeout);
