using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Netcd.Client;
using Netcd.Extensions.Hosting;
using Netcd.TestKit;

namespace Netcd.Conformance.ClientLibrary.BadDay;

/// <summary>Three instances of a program, of which the leader leaves when the member has failed.</summary>
internal sealed class LeaderUser(FaultScene scene) : IPackageUser
{
    private readonly Exclusion _section = new();
    private readonly List<IHost> _hosts = [];
    private readonly Leading _leading = new();

    public async Task StartAsync()
    {
        for (var count = 1; count <= 3; count++)
        {
            var builder = Host.CreateEmptyApplicationBuilder(null);
            builder.Services.AddSingleton(_section).AddSingleton(_leading)
                .AddEtcdClient(_ => scene.Options with { Endpoints = [scene.Victim.ClientUrl] })
                .AddEtcdLeader<Work>("job", new LeaderOptions { TtlSeconds = FaultScene.TtlSeconds });
            _hosts.Add(builder.Build());
            await _hosts[^1].StartAsync();
            var client = ClientOf(_hosts[^1]);
            await Eventually.EqualAsync(count, async () => (await client.Kv.GetStringsAsync("job/")).Count);
        }

        await Eventually.EqualAsync(1, () => _section.Inside);
        _hosts.ForEach(host => scene.Spread(ClientOf(host)));
    }

    public async Task GoesOnAsync()
    {
        await UntilAsync("nobody works", () => _section.Inside == 1);
        var (entries, leader) = (_section.Entries, _leading.Client);
        await _hosts.Single(host => ClientOf(host) == leader).StopAsync();
        await UntilAsync("no standby works", () => _section.Inside == 1 && _section.Entries > entries);
    }

    public Task StopsAsync() => UntilAsync("the work goes on", () => _section.Inside == 0);

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_hosts.Select(host => host.StopAsync()));
        _hosts.ForEach(host => host.Dispose());
        _section.AssertNoOverlap();
    }

    private static EtcdClient ClientOf(IHost host) => host.Services.GetRequiredService<EtcdClient>();

    private static Task UntilAsync(string problem, Func<bool> isTrue) =>
        Eventually.UntilAsync(problem, () => Task.FromResult(isTrue()));

    internal sealed class Leading
    {
        public EtcdClient? Client { get; set; }
    }

    internal sealed class Work(Exclusion section, Leading leading, EtcdClient client) : ILeaderWork
    {
        public Task LeadAsync(LeaderTerm term, CancellationToken cancellationToken)
        {
            leading.Client = client;
            return section.StayAsync(Timeout.InfiniteTimeSpan, cancellationToken);
        }
    }
}
