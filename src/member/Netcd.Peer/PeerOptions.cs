using System.Net;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Base;
using Netcd.Peer.Connections;
using Netcd.Scheduling;
using Netcd.Tls.Dialing;

namespace Netcd.Peer;

/// <summary>Settings of a <see cref="PeerTransport"/>.</summary>
public sealed record PeerOptions
{
    /// <summary>
    /// <see cref="Netcd.Grpc.Server.ListenerOptions.UnsentBytesMax"/> for the listener for peers. By default the system
    /// accepts several megabytes of entries at once. On a slow link it then looks as if the peer accepted nothing.
    /// </summary>
    public const int UnsentBytesMax = 128 * 1024;

    /// <summary>TLS settings for connections to peers; null without a peer certificate.</summary>
    public TlsClient? Tls { get; init; }

    /// <summary>One election timeout: how much longer than a second connecting may take.</summary>
    public TimeSpan ElectionTimeout { get; init; } = FlagDefaults.ElectionTimeout;

    /// <summary><c>--max-request-bytes</c>: longer requests make longer messages.</summary>
    public int RequestBytesMax { get; init; } = FlagDefaults.RequestBytesMax;

    /// <summary><c>--raft-read-timeout</c>: a stream that receives nothing for this long is closed.</summary>
    public TimeSpan ReadTimeout { get; init; } = PeerLimits.ReadTimeout;

    /// <summary><c>--raft-write-timeout</c>: a stream whose peer accepts nothing for this long is closed.</summary>
    public TimeSpan WriteTimeout { get; init; } = PeerLimits.WriteTimeout;

    /// <summary>The local address of connections to peers; null leaves the choice to the system.</summary>
    public IPAddress? LocalAddress { get; init; }

    /// <summary>Whether peers are expected to accept only 100 connections, because they may open few files.</summary>
    public bool HasFewConnections { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public ILogger Logger { get; init; } = NullLogger.Instance;

    /// <summary>Runs the work that waits for the disk.</summary>
    public IRuntime Runtime { get; init; } = ThreadRuntime.Shared;

    /// <summary>Replaces the sockets in a simulation.</summary>
    internal IPeerNetwork? Network { get; init; }

    internal TimeSpan DialTimeout => PeerLimits.DialTimeoutBase + ElectionTimeout;

    internal int RequestConnectionsMax =>
        HasFewConnections ? PeerLimits.FewRequestConnectionsMax : PeerLimits.RequestConnectionsMax;

    internal int MessageBytesMax => (int)Math.Clamp(4L * RequestBytesMax, PeerLimits.MessageBytesMin, int.MaxValue / 2);
}
