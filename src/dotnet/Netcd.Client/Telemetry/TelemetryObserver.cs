using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Netcd.Grpc.Client;

namespace Netcd.Client.Telemetry;

/// <summary>Turns the events of a client into log lines and measurements.</summary>
internal sealed class TelemetryObserver(ILogger logger, Meter meter) : IClientObserver
{
#if NET9_0_OR_GREATER
    // The default buckets of exporters are made for milliseconds.
    private static readonly InstrumentAdvice<double> Seconds = new()
    {
        HistogramBucketBoundaries = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
    };

    private readonly Histogram<double> _calls = meter.CreateHistogram(
        "netcd.client.call.duration", "s", "Duration of calls with all their attempts.", tags: null, Seconds);
#else
    private readonly Histogram<double> _calls = meter.CreateHistogram<double>(
        "netcd.client.call.duration", "s", "Duration of calls with all their attempts.");
#endif

    private readonly Counter<long> _attempts = meter.CreateCounter<long>(
        "netcd.client.attempt.failures", "{attempt}", "Attempts that were sent to a member and failed.");

    private readonly Counter<long> _connections = meter.CreateCounter<long>(
        "netcd.client.connection.failures", "{attempt}", "Failed attempts to connect.");

    private readonly Counter<long> _streams = meter.CreateCounter<long>(
        "netcd.client.stream.failures", "{stream}", "Streams that ended with an error.");

    private readonly Counter<long> _leases = meter.CreateCounter<long>(
        "netcd.client.lease.losses", "{lease}", "Leases that ended while they were kept alive.");

    public async Task<byte[]> ObserveAsync(string path, TimeProvider time, long began, Task<byte[]> call)
    {
        await ((Task)call).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var took = time.GetElapsedTime(began);
        var code = call.Exception?.InnerException switch
        {
            EtcdException problem => problem.Code,
            null => call.IsCanceled ? StatusCode.Canceled : StatusCode.OK,
            _ => StatusCode.Unknown,
        };
        Report(() =>
        {
            _calls.Record(took.TotalSeconds, new("method", path), new("status", code.ToString()));
            ClientLog.CallEnded(logger, path, code, took.TotalMilliseconds);
        });
        return await call.ConfigureAwait(false);
    }

    public void AttemptFailed(string endpoint, string path, GrpcException problem) => Report(() =>
    {
        _attempts.Add(1, new("endpoint", endpoint), new("method", path), new("status", problem.Code.ToString()));

        // Other codes are answers of a healthy member, such as "lease not found".
        var isTrouble = problem.Code is StatusCode.Unavailable or StatusCode.DeadlineExceeded;
        ClientLog.AttemptFailed(logger, isTrouble ? LogLevel.Warning : LogLevel.Debug, path, endpoint, problem.Message);
    });

    public void ConnectionFailed(string endpoint, GrpcException problem) => Report(() =>
    {
        _connections.Add(1, new KeyValuePair<string, object?>("endpoint", endpoint));
        ClientLog.ConnectionFailed(logger, endpoint, problem.Message);
    });

    public void StreamFailed(string endpoint, GrpcException problem) => Report(() =>
    {
        _streams.Add(1, new("endpoint", endpoint), new("status", problem.Code.ToString()));
        ClientLog.StreamFailed(logger, endpoint, problem.Message);
    });

    public void SetAside(string endpoint) => Report(() => ClientLog.SetAside(logger, endpoint));

    public void Warn(string warning) => Report(() => ClientLog.Ignored(logger, warning));

    public void LeaseLost(long lease) => Report(() =>
    {
        _leases.Add(1);
        ClientLog.LeaseLost(logger, lease);
    });

    private static void Report(Action report)
    {
        try
        {
            report();
        }
        catch (Exception problem) when (problem is not OutOfMemoryException)
        {
            // A broken logger or listener must not fail a write that succeeded, or end the loop that renews leases.
        }
    }
}
