using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Netcd.Client;
using Netcd.Testing;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace Netcd.Aspire.Client.Tests;

public sealed class AspireClientTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Spans_metrics_and_the_check_are_on_unless_a_setting_turns_them_off(bool isOff)
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        var builder = Builder(
            $"ConnectionStrings:etcd={cluster.Endpoints[0]}", $"Aspire:Netcd:Client:DisableTracing={isOff}",
            $"Aspire:Netcd:Client:etcd:DisableMetrics={isOff}");
        builder.AddEtcdClient("etcd", settings => settings.DisableHealthChecks = isOff);
        var seen = new ConcurrentQueue<string>();
        builder.Services.AddHealthChecks();
        builder.Services.AddOpenTelemetry()
            .WithTracing(tracing => tracing.AddProcessor(new SimpleActivityExportProcessor(new Names<Activity>(seen, span => span.DisplayName))))
            .WithMetrics(metrics => metrics.AddReader(new BaseExportingMetricReader(new Names<Metric>(seen, metric => metric.Name))));
        using var host = builder.Build();
        await host.StartAsync();

        await host.Services.GetRequiredService<IEtcdClient>().Kv.PutAsync("k", "v");
        host.Services.GetRequiredService<MeterProvider>().ForceFlush();
        Assert.Equal(isOff ? [] : ["Put", "netcd.client.call.duration"], seen);
        Assert.Equal(isOff ? "" : "etcd Healthy", await HealthAsync(host));
    }

    [Fact]
    public async Task Keyed_clients_have_their_own_cluster_options_and_check()
    {
        await using var first = await EtcdTestCluster.StartAsync();
        await using var second = await EtcdTestCluster.StartAsync();
        var builder = Builder(
            $"ConnectionStrings:a={first.Endpoints[0]}", "Aspire:Netcd:Client:ConnectionString=http://127.0.0.1:1",
            $"Aspire:Netcd:Client:b:ConnectionString={second.Endpoints[0]}");
        builder.AddKeyedEtcdClient("a").AddKeyedEtcdClient("a").AddKeyedEtcdClient("b", configureOptions: one => one with { FailsFast = true });
        using var host = builder.Build();
        await second.Members[0].StopAsync();
        Assert.Equal(second.Endpoints, host.Services.GetRequiredKeyedService<IEtcdClient>("b").Endpoints);
        Assert.Equal("etcd_a Healthy, etcd_b Unhealthy", await HealthAsync(host));
    }

    [Fact]
    public void Missing_and_wrong_settings_are_named()
    {
        var builder = Builder();
        builder.AddEtcdClient("shop");
        using var host = builder.Build();
        Assert.Contains("ConnectionStrings:shop", Assert.Throws<InvalidOperationException>(host.Services.GetRequiredService<IEtcdClient>).Message);
        Assert.Contains(
            "DisableTracing must be true or false",
            Assert.Throws<InvalidOperationException>(() => Builder("Aspire:Netcd:Client:DisableTracing=ja").AddEtcdClient("shop")).Message);
    }

    private static HostApplicationBuilder Builder(params string[] settings)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddCommandLine(settings);
        return builder;
    }

    private static async Task<string> HealthAsync(IHost host) => string.Join(
        ", ", (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries.Select(one => $"{one.Key} {one.Value.Status}"));

    private sealed class Names<T>(ConcurrentQueue<string> seen, Func<T, string> name) : BaseExporter<T>
        where T : class
    {
        public override ExportResult Export(in Batch<T> batch)
        {
            foreach (var item in batch)
            {
                seen.Enqueue(name(item));
            }

            return ExportResult.Success;
        }
    }
}
