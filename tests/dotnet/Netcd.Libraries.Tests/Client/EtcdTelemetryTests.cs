using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Netcd.Testing;
using Netcd.TestKit;

namespace Netcd.Client.Tests;

/// <summary>A client from a container reports to the container's logging and metrics.</summary>
public sealed class EtcdTelemetryTests : IAsyncLifetime, IDisposable
{
    private readonly Recorder _log = new();
    private readonly MeterListener _listener = new();
    private readonly ConcurrentQueue<string> _measured = new();
    private EtcdTestCluster _cluster = null!;
    private ServiceProvider _services = null!;

    private EtcdClient Client => _services.GetRequiredService<EtcdClient>();

    public async Task InitializeAsync()
    {
        _cluster = await EtcdTestCluster.StartAsync();
        _services = new ServiceCollection().AddMetrics()
            .AddLogging(logging => logging.AddProvider(_log).SetMinimumLevel(LogLevel.Debug))
            .AddEtcdClient(_cluster.Endpoints[0]).BuildServiceProvider();
        var meters = _services.GetRequiredService<IMeterFactory>();
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter.Scope == meters)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<long>(Measured);
        _listener.SetMeasurementEventCallback<double>(Measured);
        _listener.Start();
    }

    public async Task DisposeAsync()
    {
        await _services.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    public void Dispose() => _listener.Dispose();

    [Fact]
    public async Task Calls_are_reported_with_their_status_and_without_their_data()
    {
        await Client.Kv.PutAsync("secret", "secret");
        await Assert.ThrowsAsync<EtcdException>(() => Client.Kv.GetAsync("secret", new GetOptions { Revision = 99 }));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Client.Kv.GetAsync("secret", null, new CancellationToken(canceled: true)));
        Assert.Equal(
            [
                "netcd.client.call.duration /etcdserverpb.KV/Put OK",
                $"netcd.client.attempt.failures {_cluster.Endpoints[0]} /etcdserverpb.KV/Range OutOfRange",
                "netcd.client.call.duration /etcdserverpb.KV/Range OutOfRange",
                "netcd.client.call.duration /etcdserverpb.KV/Range Canceled",
            ],
            _measured);
        Assert.Equal(4, _log.Lines.Count(line => line.StartsWith("Debug") && !line.Contains("secret")));
    }

    [Fact]
    public async Task Closing_watches_sessions_and_the_client_causes_no_warning()
    {
        await (await Client.Watch.OpenAsync("key")).DisposeAsync();
        await (await EtcdSession.OpenAsync(Client)).DisposeAsync();
        await Client.Watch.OpenAsync("key");
        await Client.DisposeAsync();
        Assert.DoesNotContain(_log.Lines, line => line.StartsWith("Warning"));
    }

    [Fact]
    public async Task Lost_leases_streams_and_connections_are_counted_and_logged()
    {
        await using var unknown = Client.Leases.KeepAlive(255);
        await ReportedAsync("lease.losses", "Lease 00000000000000ff has ended");
        await _cluster.Members[0].StopAsync();
        await ReportedAsync("stream.failures", $"A stream to {_cluster.Endpoints[0]} failed");
        await Assert.ThrowsAsync<EtcdException>(() => Client.WithFailFast().Kv.GetAsync("key"));
        await ReportedAsync("connection.failures", $"Cannot connect to {_cluster.Endpoints[0]}");
    }

    [Fact]
    public async Task Logger_that_throws_does_not_fail_a_call()
    {
        _log.IsBroken = true;
        Assert.Equal(2, (await Client.Kv.PutAsync("key", "value")).Header.Revision);
    }

    [Fact]
    public async Task Keyed_client_needs_no_logging_and_ends_with_its_container()
    {
        var services = new ServiceCollection().AddKeyedEtcdClient("east", _ => _cluster.Client.Options).BuildServiceProvider();
        var client = services.GetRequiredKeyedService<EtcdClient>("east");
        Assert.Same(client, services.GetRequiredKeyedService<EtcdClient>("east"));
        await client.Kv.PutAsync("key", "value");
        await services.DisposeAsync();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => client.Kv.GetAsync("key"));
    }

    private async Task ReportedAsync(string instrument, string warning)
    {
        await Eventually.TrueAsync(() => _log.Lines.Any(line => line.StartsWith($"Warning {warning}")));
        Assert.Contains(_measured, one => one.StartsWith($"netcd.client.{instrument}"));
    }

    private void Measured<T>(Instrument instrument, T value, ReadOnlySpan<KeyValuePair<string, object?>> tags, object? state) =>
        _measured.Enqueue(string.Join(' ', tags.ToArray().Select(tag => tag.Value).Prepend(instrument.Name)));

    private sealed class Recorder : ILoggerProvider, ILogger
    {
        public ConcurrentQueue<string> Lines { get; } = new();

        public bool IsBroken { get; set; }

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Lines.Enqueue(IsBroken ? throw new IOException("the log is full") : $"{logLevel} {formatter(state, exception)}");

        public void Dispose() => Lines.Clear();
    }
}
