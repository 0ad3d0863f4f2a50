using Microsoft.Extensions.Configuration;
using Netcd.Client;
using Netcd.Conformance.Proxy;
using Netcd.Extensions.Configuration;
using Netcd.TestKit;

namespace Netcd.Conformance.ClientLibrary.BadDay;

/// <summary>Follows a setting. It must start before anything else watches.</summary>
internal sealed class SettingsUser(FaultScene scene) : IPackageUser
{
    private readonly EtcdClient _writer = new(scene.Options with
    {
        Endpoints = [.. scene.Options.Endpoints.Except([scene.Victim.ClientUrl])], CommandTimeout = TimeSpan.FromSeconds(1),
    });

    private readonly List<ConfigurationRoot> _programs = [];
    private int _value;

    // Each program begins at a random member.
    public async Task StartAsync()
    {
        await WriteAsync();
        await Eventually.UntilAsync("no program watches at the member", async () =>
        {
            _programs.Add((ConfigurationRoot)new ConfigurationBuilder().AddEtcd("shop/", scene.ConnectionString).Build());
            await Task.Delay(100);
            return await GrpcProxy.MetricAsync($"{scene.Victim.ClientUrl}/metrics", "etcd_debugging_mvcc_watcher_total") > 0;
        });
    }

    public async Task GoesOnAsync()
    {
        await WriteAsync();
        await Eventually.UntilAsync("a program misses the change", () => Task.FromResult(HaveAll()));
    }

    public async Task StopsAsync()
    {
        await Assert.ThrowsAsync<InvalidOperationException>(() => Task.Run(() => new ConfigurationBuilder()
            .Add(new EtcdConfigurationSource { Client = scene.Options, Prefix = "shop/", LoadTimeout = TimeSpan.FromSeconds(5) })
            .Build()));
        Assert.True(HaveAll());
    }

    public ValueTask DisposeAsync()
    {
        _programs.ForEach(program => program.Dispose());
        return _writer.DisposeAsync();
    }

    private bool HaveAll() => _programs.TrueForAll(program => program["Port"] == $"{_value}");

    private Task WriteAsync()
    {
        var value = $"{++_value}";
        return Eventually.UntilAsync(
            "the setting cannot be written",
            async () => await Record.ExceptionAsync(() => _writer.Kv.PutAsync("shop/Port", value)) is null);
    }
}
