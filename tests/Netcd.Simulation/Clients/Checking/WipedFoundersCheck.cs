using Netcd.Base;
using Netcd.Server.Jobs.Joining;
using Netcd.Server.Loops.Peers;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Running;
using Netcd.State.Machine;
using Netcd.TestKit.Disk;

namespace Netcd.Simulation.Clients.Checking;

/// <summary>
/// Starts a founder of the healed cluster with its first flags on an empty disk, as if all founders but one had lost their data.
/// If that one answers, the member must not found the cluster again, whatever the others say.
/// </summary>
internal sealed class WipedFoundersCheck(World world, Prng prng)
{
    private const int Percent = 20;

    public async Task RunAsync()
    {
        var founders = world.Cluster.Running
            .Where(run => run is { IsUp: true, IsServing: true, Machine.Founders.Count: > 2 } && !world.Cluster.IsRemoved(run.Member.Id)).ToList();
        if (founders.Count < 2 || !prng.Percent(Percent))
        {
            return;
        }

        var host = prng.Pick(founders);
        founders.Remove(host);
        var peers = new OneSurvivor(host.Transport.Client, prng.Pick(founders).Machine);
        var done = new TaskCompletionSource();
        host.Process.Post("main", () => _ = world.GuardAsync(async () =>
        {
            await StartAsync(host, peers);
            world.Outside.Post("look", done.SetResult);
        }));
        await done.Task;
    }

    private async Task StartAsync(MemberRun host, OneSurvivor peers)
    {
        var options = world.Setup.Options with
        {
            Name = host.Machine.Name,
            IsNewCluster = true,
            InitialCluster = host.Machine.Founders!,
            AdvertisePeerUrls = [host.Machine.PeerUrls[0]],
            Disk = new SimDisk(),
            Time = host.Process.Time,
            PeerClient = peers,
        };
        try
        {
            var formation = await new FormationPlanner(options).DecideAsync(CancellationToken.None);
            if (peers.Answer?.Members.Any(member => member.Id == formation?.Self && member.ClientUrls.Count > 0) == true)
            {
                world.Fail("new cluster", $"{options.Name} founds its cluster again, although a survivor knows that it has served");
            }
        }
        catch (MemberStartException refusal) when (refusal.Message.EndsWith("has already been bootstrapped", StringComparison.Ordinal))
        {
            world.Tally.Add("second foundings refused");
        }
    }

    // Asks the survivor over the network. The others answer as members do that have just started without data.
    private sealed class OneSurvivor(IPeerClient network, Machine survivor) : IPeerClient
    {
        public RemoteCluster? Answer { get; private set; }

        public async Task<RemoteCluster?> MembersAsync(string peerUrl, CancellationToken cancellation) =>
            survivor.PeerUrls.Contains(peerUrl) ? Answer = await network.MembersAsync(peerUrl, cancellation) : new RemoteCluster(1, []);

        public Task<PeerVersions?> VersionAsync(string peerUrl, CancellationToken cancellation) => throw new NotSupportedException();

        public Task<bool?> IsNetcdAsync(string peerUrl, CancellationToken cancellation) => throw new NotSupportedException();

        public Task<bool?> IsDowngradeEnabledAsync(string peerUrl, CancellationToken cancellation) => throw new NotSupportedException();

        public Task<PeerLeaseRenewal> RenewLeaseAsync(string peerUrl, LeaseId lease, CancellationToken cancellation) =>
            throw new NotSupportedException();

        public Task<PeerLeaseTimes> LeaseTimesAsync(string peerUrl, LeaseId lease, bool withKeys, CancellationToken cancellation) =>
            throw new NotSupportedException();

        public Task<MemberChange> PromoteAsync(string peerUrl, MemberId learner, string? token, CancellationToken cancellation) =>
            throw new NotSupportedException();

        public Task<PeerHash> HashAsync(string peerUrl, ulong clusterId, long revision, CancellationToken cancellation) =>
            throw new NotSupportedException();
    }
}
