using Netcd.Server.Jobs.Joining;
using Netcd.Simulation.Cluster;
using Netcd.State.Directory.Files;
using Netcd.State.Machine;
using Netcd.TestKit.Disk;

namespace Netcd.Simulation.Clients.Checking;

/// <summary>
/// Brings a recovered disk together with the healed cluster that it was copied from. It must not start beside its former members.
/// If it has started out of their reach, and then says that they are removed, they must go on.
/// </summary>
internal sealed class FormerMajorityCheck(World world, SimDisk recovered)
{
    public async Task RunAsync()
    {
        var layout = new DataLayout("/data", null);
        var serving = world.Cluster.Running.Where(run => run is { IsUp: true, IsServing: true } && !world.Cluster.IsRemoved(run.Member.Id)).ToList();
        if (RecoveryMark.Read(recovered, layout) is not { } mark)
        {
            world.Fail("recover", "a power cut has lost the list of the former members");
            return;
        }

        if (serving is [var host, .. var others] && others.Exists(run => mark.Former.Any(one => one.Id == run.Member.Id)))
        {
            var done = new TaskCompletionSource();
            host.Process.Post("main", () => _ = world.GuardAsync(async () =>
            {
                await StartAsync(host);
                world.Outside.Post("look", done.SetResult);
            }));
            await done.Task;
        }

        // A member that leaves without having been removed fails the run.
        var timeout = world.Setup.Options.ElectionTimeout;
        if (serving.Find(run => run.Host is var (_, since) && run.Process.Time.GetElapsedTime(since) > timeout * 5) is { Host: var (peer, _) } told)
        {
            // Each member of the recovered cluster says so, the second while the first claim is being checked.
            var claimant = told.Member.Core.Cluster.Configuration.Voters.Count > 2 && mark.Self != told.Member.Id ? mark.Self : new Base.MemberId(1);
            told.Process.Post("main", () => peer.ReportRemovedFromCluster(claimant));
            told.Process.Post("main", () => peer.ReportRemovedFromCluster(new Base.MemberId(2)));
            await world.DelayAsync(TimeSpan.FromSeconds(1.5));
            world.Tally.Add("false claims of a removal");
        }
    }

    private async Task StartAsync(MemberRun host)
    {
        try
        {
            var options = world.Setup.Options with { Disk = recovered, Time = host.Process.Time, PeerClient = host.Transport.Client };
            await new FormationPlanner(options).DecideAsync(CancellationToken.None);
            world.Fail("recover", "a recovered member starts beside its former members");
        }
        catch (MemberStartException refusal) when (refusal.Message.Contains("--undo", StringComparison.Ordinal))
        {
            world.Tally.Add("recovered starts refused");
        }
    }
}
