using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Netcd.Client;
using Netcd.Client.Concurrency;

namespace Netcd.Extensions.Hosting;

/// <summary>Campaigns until the host stops. A lead is handed over only after its work has ended.</summary>
internal sealed class LeaderService(
    EtcdClient client, string name, LeaderOptions options, Func<LeaderTerm, CancellationToken, Task> work,
    ILogger logger) : BackgroundService
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    // The work runs on the pool. Its first part would otherwise hold up the start of a host of .NET 8.
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.Run(() => RepeatAsync(stoppingToken), CancellationToken.None);

    private async Task RepeatAsync(CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                await CampaignAsync(stopping);
            }
            catch (ObjectDisposedException)
            {
                // The client has ended.
                return;
            }
            catch (Exception problem) when (problem is EtcdException or EtcdElectionException
                or InvalidOperationException or OperationCanceledException)
            {
                if (!stopping.IsCancellationRequested)
                {
                    var reason = problem is OperationCanceledException ? "its lease may be gone" : problem.Message;
                    LeaderLog.CampaignFailed(logger, name, reason);
                }
            }

            await Task.Delay(Pause, client.Options.Time, stopping)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task CampaignAsync(CancellationToken stopping)
    {
        await using var guard = await ClaimGuard.OpenAsync(client, name, options.TtlSeconds, stopping);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stopping, guard.Doubt);
        var election = new EtcdElection(guard.Session, name);
        await election.CampaignAsync(options.Candidate, ended.Token);
        await guard.FollowAsync(election.Key, election.Revision, ended.Token);
        ended.Token.ThrowIfCancellationRequested();
        LeaderLog.Won(logger, name);
        try
        {
            var isLeader = Cmp.CreateRevision(election.Key).EqualTo(election.Revision);
            await work(new LeaderTerm(isLeader, election.Revision), ended.Token);
            await Task.Delay(Timeout.Infinite, ended.Token);
        }
        catch (OperationCanceledException) when (ended.IsCancellationRequested)
        {
            if (!stopping.IsCancellationRequested)
            {
                LeaderLog.Lost(logger, name);
            }
        }
        catch (Exception problem)
        {
            LeaderLog.WorkFailed(logger, name, problem);
        }
    }
}
