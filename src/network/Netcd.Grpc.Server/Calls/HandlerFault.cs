using Microsoft.Extensions.Logging;
using Netcd.Base;
using Netcd.Base.Protobuf;

namespace Netcd.Grpc.Server.Calls;

/// <summary>Handles all unexpected exceptions of handlers.</summary>
public sealed class HandlerFault(ILogger logger, Action<Exception>? fatal)
{
    /// <summary>Returns the status for damaged data if the host goes on with it, and otherwise null.</summary>
    public Func<CorruptionException, Status?>? Damaged { get; init; }

    /// <summary>
    /// Returns the status for the client. A violated invariant of ours is reported to the host first, which may stop
    /// the process.
    /// </summary>
    public Status Answer(Exception error, Method method)
    {
        if (error is ProtoException malformed)
        {
            return method.Unary is null ? GrpcErrors.StreamUnmarshal(malformed) : GrpcErrors.UnaryUnmarshal(malformed);
        }

        if (error is CorruptionException damage && Damaged?.Invoke(damage) is { } status)
        {
            return status;
        }

        Report(error, method);
        return GrpcErrors.HandlerFailed;
    }

    /// <summary>Reports an exception that no handler threw, and that ends the connection.</summary>
    public void ReportConnection(Exception error)
    {
        HostLog.ConnectionFailed(logger, error);
        if (IsOurs(error))
        {
            fatal?.Invoke(error);
        }
    }

    /// <summary>Reports an exception of a handler whose call cannot be answered any more.</summary>
    public void Report(Exception error, Method method)
    {
        HostLog.HandlerFailed(logger, method.Path, error);
        if (IsOurs(error))
        {
            fatal?.Invoke(error);
        }
    }

    /// <summary>
    /// Reports an exception of an HTTP endpoint. It is treated like one of a gRPC handler, because the same methods can
    /// be called over HTTP. etcd, too, crashes if a gRPC handler panics in a call from the gateway.
    /// </summary>
    public void ReportWeb(Exception error, string path)
    {
        HostLog.WebFailed(logger, path, error);
        if (IsOurs(error))
        {
            fatal?.Invoke(error);
        }
    }

    /// <summary>Whether the exception shows a bug of ours or damaged data, whatever the client sent.</summary>
    public static bool IsOurs(Exception error) => error is InvariantException or CorruptionException;
}
