using System.Collections.Concurrent;
using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Netcd.Client;
using Netcd.Testing;
using Netcd.TestKit;

namespace Netcd.Extensions.Hosting.Tests;

public sealed class LeaderElectionTests : IAsyncLifetime
{
    private readonly Channel<Lead> _leads = Channel.CreateUnbounded<Lead>();
    private readonly ConcurrentQueue<IHost> _hosts = new();
    private EtcdTestCluster _cluster = null!;

    public async Task InitializeAsync() => _cluster = await EtcdTestCluster.StartAsync();

    public async Task DisposeAsync()
    {
        foreach (var host in _hosts)
        {
            host.Dispose();
        }

        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task A_host_that_stops_hands_over_only_after_its_work_has_ended()
    {
        var host = await StartAsync("a");
        var first = await NextAsync();
        await StartAsync("b");
        await UntilCandidatesAsync(2);

        var stopping = host.StopAsync();
        await Eventually.TrueAsync(() => first.Token.IsCancellationRequested);
        await Task.Delay(200);
        Assert.True(await LeadsAsync(first));
        Assert.Equal(0, _leads.Reader.Count);

        first.End.SetResult();
        await stopping;
        var second = await NextAsync();
        Assert.Equal(("b", false, true), (second.Host, await LeadsAsync(first), await LeadsAsync(second)));
        Assert.True(second.LeaderTerm.Revision > first.LeaderTerm.Revision);
    }

    [Fact]
    public async Task Work_that_throws_loses_the_lead_and_work_that_returns_keeps_it()
    {
        await StartAsync("a");
        var first = await NextAsync();
        await StartAsync("b");
        await UntilCandidatesAsync(2);
        first.End.SetException(new InvalidOperationException("broken"));
        var second = await NextAsync();
        second.End.SetResult();

        await UntilCandidatesAsync(2);
        Assert.Equal(("b", true, 0), (second.Host, await LeadsAsync(second), _leads.Reader.Count));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_leader_whose_key_or_lease_is_deleted_stops_and_campaigns_again(bool isKey)
    {
        await StartAsync("a");
        var first = await NextAsync();
        var own = (await _cluster.Client.Kv.GetAsync("jobs/", new() { IsPrefix = true })).Kvs[0];
        Assert.Equal("a", own.Value.ToStringUtf8());
        await (isKey ? _cluster.Client.Kv.DeleteAsync(own.Key) : (Task)_cluster.Client.Leases.RevokeAsync(own.Lease));
        await Eventually.TrueAsync(() => first.Token.IsCancellationRequested);
        first.End.SetCanceled(first.Token);
        Assert.True(await LeadsAsync(await NextAsync()));
    }

    [Fact]
    public async Task A_leader_without_renewals_stops_before_its_lease_ends()
    {
        var time = new ManualTime();
        await StartAsync("a", time);
        var lead = await NextAsync();
        await _cluster.Members[0].StopAsync();
        time.Advance(TimeSpan.FromSeconds(600 * 0.79));
        Assert.False(lead.Token.IsCancellationRequested);
        time.Advance(TimeSpan.FromSeconds(600 * 0.02));
        await Eventually.TrueAsync(() => lead.Token.IsCancellationRequested);
    }

    [Fact]
    public async Task Renewals_keep_a_lead_beyond_the_TTL()
    {
        var time = new ManualTime();
        await StartAsync("a", time);
        var lead = await NextAsync();
        for (var seconds = 0; seconds < 1500; seconds += 200)
        {
            // A renewal is due after a third of the TTL. Its answer moves the end of the lead to four fifths.
            time.Advance(TimeSpan.FromSeconds(200));
            await Eventually.TrueAsync(() =>
            {
                time.Advance(TimeSpan.FromMilliseconds(1));
                return time.HasTimerIn(TimeSpan.FromSeconds(470), TimeSpan.FromSeconds(480));
            });
        }

        Assert.False(lead.Token.IsCancellationRequested);
    }

    [Fact]
    public async Task A_host_starts_without_the_cluster_and_leads_each_election_when_it_is_back()
    {
        await _cluster.Members[0].StopAsync();
        await StartAsync("a", elections: ["jobs", "mail"]);
        await Task.Delay(100);
        await _cluster.Members[0].StartAsync();
        Assert.Equal((true, true), (await LeadsAsync(await NextAsync()), await LeadsAsync(await NextAsync())));
    }

    private async Task<IHost> StartAsync(string name, TimeProvider? time = null, string[]? elections = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddScoped(_ => new Work(name, _leads.Writer)).AddEtcdClient(_ => new()
        {
            Endpoints = _cluster.Endpoints, FailsFast = true, Time = time ?? TimeProvider.System, DialTimeout = TimeSpan.FromMinutes(5),
        });
        foreach (var election in elections ?? ["jobs"])
        {
            builder.Services.AddEtcdLeader<Work>(election, new() { Candidate = name, TtlSeconds = 600 });
        }

        var host = builder.Build();
        _hosts.Enqueue(host);
        await host.StartAsync();
        return host;
    }

    private Task<Lead> NextAsync() => _leads.Reader.ReadAsync(TestTimeout.Token()).AsTask();

    private async Task<bool> LeadsAsync(Lead lead) => (await _cluster.Client.Kv.Txn().If(lead.LeaderTerm.IsLeader).CommitAsync()).Succeeded;

    private Task UntilCandidatesAsync(int count) =>
        Eventually.EqualAsync(count, async () => (await _cluster.Client.Kv.GetStringsAsync("jobs/")).Count);

    private sealed record Lead(string Host, LeaderTerm LeaderTerm, TaskCompletionSource End, CancellationToken Token);

    private sealed class Work(string host, ChannelWriter<Lead> leads) : ILeaderWork
    {
        public Task LeadAsync(LeaderTerm term, CancellationToken cancellationToken)
        {
            var end = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            leads.TryWrite(new Lead(host, term, end, cancellationToken));
            return end.Task;
        }
    }
}
