using System.Net;
using Netcd.Proxy.Discovery;

namespace Netcd.Proxy.Tcp;

/// <summary>Options of a <see cref="TcpProxy"/>.</summary>
public sealed record TcpProxyOptions
{
    public required IPEndPoint Listen { get; init; }

    /// <summary>The endpoints to forward to, with priorities and weights if they come from DNS.</summary>
    public required IReadOnlyList<SrvEndpoint> Endpoints { get; init; }

    /// <summary>How long an endpoint is skipped after it did not answer; zero means five minutes.</summary>
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Random numbers for choosing among weights.</summary>
    public Random Random { get; init; } = Random.Shared;

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>
    /// Called when an endpoint fails or recovers, with whether it is a warning, the message, and the endpoint.
    /// </summary>
    public Action<bool, string, string>? Log { get; init; }
}
