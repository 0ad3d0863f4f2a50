using Microsoft.Extensions.Logging;
using Netcd.Base;

namespace Netcd.Grpc.Server;

/// <summary>
/// Log lines of this project. The field names are etcd's, and are stored separately from the text. Values of keys and
/// requests are never logged.
/// </summary>
internal static class HostLog
{
    public static void HandlerFailed(ILogger logger, string method, Exception error) =>
        Write(logger, LogLevel.Error, 1, "gRPC handler failed", error, [new("method", method)]);

    public static void WebFailed(ILogger logger, string path, Exception error) =>
        Write(logger, LogLevel.Error, 2, "HTTP handler failed", error, [new("path", path)]);

    public static void ConnectionFailed(ILogger logger, Exception error) =>
        Write(logger, LogLevel.Warning, 3, "connection failed", error, []);

    /// <summary>
    /// Logs a failed TLS handshake in etcd's form. If the client just disconnected, there is no warning, because probes
    /// and load balancers do that all the time.
    /// </summary>
    public static void Rejected(
        ILogger logger, string kind, string remoteAddress, string serverName, string error, bool hasLeft) =>
        Write(
            logger,
            hasLeft ? LogLevel.Debug : LogLevel.Warning,
            4,
            $"rejected connection on {kind} endpoint",
            null,
            [new("remote-addr", remoteAddress), new("server-name", serverName), new("error", error)]);

    private static void Write(
        ILogger logger,
        LogLevel level,
        int id,
        string message,
        Exception? error,
        KeyValuePair<string, object?>[] fields)
    {
        if (logger.IsEnabled(level))
        {
            logger.Log(level, new EventId(id), new LogFields(message, fields), error, static (line, _) => line.Message);
        }
    }
}
