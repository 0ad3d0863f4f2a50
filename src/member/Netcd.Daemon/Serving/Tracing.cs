using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Netcd.Api.Metrics;
using Netcd.Grpc.Dialing;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace Netcd.Daemon.Serving;

/// <summary>
/// Exports spans to a collector (<c>--enable-distributed-tracing</c>). Upstream: server/embed/config_tracing.go.
/// </summary>
internal static class Tracing
{
    private const double RateMax = 1_000_000;

    /// <summary>
    /// Starts the export. Returns null if it is off; its libraries are then not loaded. Disposing sends the remaining
    /// spans.
    /// </summary>
    public static IDisposable? Start(DaemonOptions options, ILogger logger)
    {
        if (!options.TracingEnabled)
        {
            return null;
        }

        // For Go, an address without a host is on this machine. etcd also starts with an address that is of no use.
        var address = options.TracingAddress;
        if (!GoUrl.TryParse($"http://{(address.StartsWith(':') ? "localhost" : "")}{address}", out var collector))
        {
            DaemonLog.InvalidTracingAddress(logger, address);
            return null;
        }

        return Open(options, collector);
    }

    /// <summary>Returns the attributes of the service. The flags take precedence over the environment.</summary>
    /// <param name="options">The flags.</param>
    /// <param name="pairs">The value of OTEL_RESOURCE_ATTRIBUTES: <c>key=value,...</c>, with percent escapes.</param>
    internal static Dictionary<string, object> AttributesOf(DaemonOptions options, string pairs)
    {
        var attributes = new Dictionary<string, object>(StringComparer.Ordinal);
        foreach (var pair in pairs.Split(','))
        {
            if (pair.Split('=', 2, StringSplitOptions.TrimEntries) is [{ Length: > 0 } key, var value])
            {
                attributes[key] = Uri.UnescapeDataString(value);
            }
        }

        attributes["service.name"] = options.TracingServiceName;
        if (options.TracingInstanceId.Length > 0)
        {
            attributes["service.instance.id"] = options.TracingInstanceId;
        }

        return attributes;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    [SuppressMessage("Performance", "CA1859", Justification = "The exact type would make Start load its library.")]
    private static IDisposable Open(DaemonOptions options, Uri collector)
    {
        var rate = options.TracesPerMillion;
        Sampler root = rate == 0 ? new AlwaysOffSampler() : new TraceIdRatioBasedSampler(rate / RateMax);
        var attributes = AttributesOf(options, Environment.GetEnvironmentVariable("OTEL_RESOURCE_ATTRIBUTES") ?? "");
        return Sdk.CreateTracerProviderBuilder()
            .AddSource(CallMonitor.SourceName)
            .SetSampler(new ParentBasedSampler(root))
            .SetResourceBuilder(ResourceBuilder.CreateEmpty().AddAttributes(attributes))
            .AddOtlpExporter(exporter =>
            {
                exporter.Protocol = OtlpExportProtocol.Grpc;
                exporter.Endpoint = collector;
                exporter.HttpClientFactory = () => NewClient(TimeSpan.FromMilliseconds(exporter.TimeoutMilliseconds));
            })
            .Build();
    }

    // The framework would follow HTTP_PROXY, and cannot speak HTTP/2 without TLS through it.
    private static HttpClient NewClient(TimeSpan timeout)
    {
        var proxy = EnvironmentProxy.ForGrpc(Environment.GetEnvironmentVariable);
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            ConnectCallback = (context, cancellation) =>
                ProxyTunnel.ConnectAsync(context.DnsEndPoint, proxy, cancellation),
            ConnectTimeout = timeout,
        };
        return new HttpClient(handler) { Timeout = timeout };
    }
}
