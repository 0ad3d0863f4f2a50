using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Netcd.Api.Metrics;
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
    public static IDisposable? Start(DaemonOptions options) => options.TracingEnabled
        ? Open(options)
        : null;

    [MethodImpl(MethodImplOptions.NoInlining)]
    [SuppressMessage("Performance", "CA1859", Justification = "The exact type would make Start load its library.")]
    private static IDisposable Open(DaemonOptions options)
    {
        var rate = options.TracesPerMillion;
        Sampler root = rate == 0 ? new AlwaysOffSampler() : new TraceIdRatioBasedSampler(rate / RateMax);
        var service = ResourceBuilder.CreateEmpty();
        var instance = options.TracingInstanceId;
        service.AddService(
            options.TracingServiceName,
            autoGenerateServiceInstanceId: false,
            serviceInstanceId: instance.Length > 0 ? instance : null);
        return Sdk.CreateTracerProviderBuilder()
            .AddSource(CallMonitor.SourceName)
            .SetSampler(new ParentBasedSampler(root))
            .SetResourceBuilder(service)
            .AddOtlpExporter(exporter =>
            {
                exporter.Protocol = OtlpExportProtocol.Grpc;
                exporter.Endpoint = new Uri($"http://{options.TracingAddress}");
            })
            .Build();
    }
}
