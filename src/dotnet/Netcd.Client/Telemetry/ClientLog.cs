using Microsoft.Extensions.Logging;

namespace Netcd.Client.Telemetry;

/// <summary>The client's log lines. They never contain keys, values, passwords or tokens.</summary>
internal static partial class ClientLog
{
    [LoggerMessage(1, LogLevel.Debug, "{Method} ended with {Status} after {Milliseconds:F1} ms")]
    public static partial void CallEnded(ILogger logger, string method, StatusCode status, double milliseconds);

    [LoggerMessage(EventId = 2, Message = "An attempt to call {Method} at {Endpoint} failed: {Error}")]
    public static partial void AttemptFailed(
        ILogger logger, LogLevel level, string method, string endpoint, string error);

    [LoggerMessage(3, LogLevel.Warning, "Cannot connect to {Endpoint}: {Error}")]
    public static partial void ConnectionFailed(ILogger logger, string endpoint, string error);

    [LoggerMessage(4, LogLevel.Warning, "A stream to {Endpoint} failed: {Error}")]
    public static partial void StreamFailed(ILogger logger, string endpoint, string error);

    [LoggerMessage(5, LogLevel.Warning, "Lease {Lease:x16} has ended, or could not be renewed in time")]
    public static partial void LeaseLost(ILogger logger, long lease);

    [LoggerMessage(6, LogLevel.Warning, "{Endpoint} does not reach a quorum. Calls avoid it until it does")]
    public static partial void SetAside(ILogger logger, string endpoint);

    [LoggerMessage(7, LogLevel.Warning, "{Warning}")]
    public static partial void Ignored(ILogger logger, string warning);
}
