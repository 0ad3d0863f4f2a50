using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Client.Telemetry;

namespace Netcd.Client;

/// <summary>Turns on a client's log lines and metrics. They never contain keys, values, passwords or tokens.</summary>
/// <example>
/// <code>
/// var options = new EtcdClientOptions { Endpoints = ["http://127.0.0.1:2379"] };
/// await using var client = new EtcdClient(options.WithTelemetry(loggerFactory));
/// </code>
/// </example>
public static class EtcdTelemetry
{
    /// <summary>The name of the meter and of the source of spans, and the category of the log lines.</summary>
    public const string Name = "Netcd.Client";

    private static readonly Meter SharedMeter = new(Name);

    /// <summary>Returns a copy of the options with which a client writes log lines and records metrics.</summary>
    /// <param name="options">The client's other options.</param>
    /// <param name="loggers">Creates the logger. If null, the client records only metrics.</param>
    /// <param name="meters">Creates the meter. If null, the client uses a meter that the whole process shares.</param>
    public static EtcdClientOptions WithTelemetry(
        this EtcdClientOptions options, ILoggerFactory? loggers = null, IMeterFactory? meters = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        var logger = loggers?.CreateLogger(Name) ?? NullLogger.Instance;
        return options with { Observer = new TelemetryObserver(logger, meters?.Create(Name) ?? SharedMeter) };
    }
}
