using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Base;

namespace Netcd.Grpc.Server;

/// <summary>The services, addresses and limits of a <see cref="GrpcHost"/>.</summary>
public sealed class GrpcHostOptions
{
    public required IReadOnlyList<ListenerOptions> Listeners { get; init; }

    /// <summary>The gRPC methods; empty for a host without gRPC.</summary>
    public MethodTable Methods { get; init; } = new([]);

    /// <summary>
    /// Answers every request that is not a gRPC call, over HTTP/1.1 and HTTP/2. Runs on the thread pool. If null, only
    /// gRPC is served. The request's features contain the connection's <see cref="PeerIdentity"/>.
    /// </summary>
    public RequestDelegate? Web { get; init; }

    public GrpcLimits Limits { get; init; } = new();

    /// <summary>Receives rejected connections and failed handlers, but never the contents of requests.</summary>
    public ILogger Logger { get; init; } = NullLogger.Instance;

    /// <summary>
    /// Called when a handler has thrown an exception for a violated invariant or damaged data. The daemon then stops
    /// the process. If the callback returns, the call is answered with <see cref="GrpcErrors.HandlerFailed"/>.
    /// </summary>
    public Action<Exception>? Fatal { get; init; }

    /// <inheritdoc cref="Calls.HandlerFault.Damaged"/>
    public Func<CorruptionException, Status?>? Damaged { get; init; }

    /// <summary>Receives the gRPC calls; null for none.</summary>
    public ICallObserver? Observer { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;
}
