using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Grpc.Client;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Takeover;

/// <summary>Membership changes as operators make them, and a check of the resulting member lists.</summary>
internal static class MemberSteps
{
    /// <summary>Allows membership changes before the members have been connected for five seconds.</summary>
    public const string AtOnce = "--strict-reconfig-check=false";

    /// <summary>Starts a cluster whose members can be changed at once.</summary>
    public static Task<EtcdCluster> StartAsync(params ServerKind[] kinds) =>
        EtcdCluster.StartAsync(new ClusterOptions(kinds) { Flags = [AtOnce] });

    /// <summary>Adds a new member to the cluster and returns it without starting it.</summary>
    public static async Task<ManagedMember> AddAsync(
        EtcdCluster cluster, ManagedMember through, ServerKind kind, bool isLearner = false, string? peerUrl = null)
    {
        var member = cluster.Add(kind);
        member.PeerUrl = peerUrl ?? member.PeerUrl;
        try
        {
            await through.Client.CallAsync(
                "/etcdserverpb.Cluster/MemberAdd",
                new MemberAddRequest { PeerURLs = { member.PeerUrl }, IsLearner = isLearner }, MemberAddResponse.Parser);
        }
        catch
        {
            await cluster.DropAsync(member);
            throw;
        }

        member.JoinsExisting = true;
        member.InitialCluster = string.Join(',', cluster.Members.Select(one => $"{one.Name}={one.PeerUrl}"));
        return member;
    }

    /// <summary>Adds a member, starts it, and waits until it serves clients.</summary>
    public static async Task<ManagedMember> JoinAsync(
        EtcdCluster cluster, ManagedMember through, ServerKind kind, bool isLearner = false)
    {
        var member = await AddAsync(cluster, through, kind, isLearner);
        await member.StartAsync();
        await cluster.WaitHealthyAsync();
        return member;
    }

    /// <summary>Promotes a running learner as soon as it has caught up, and waits until it knows that.</summary>
    public static async Task PromoteAsync(ManagedMember through, ManagedMember learner)
    {
        var request = new MemberPromoteRequest { ID = await IdOfAsync(through, learner) };
        await Eventually.UntilAsync("the learner does not catch up", async () =>
        {
            try
            {
                await through.Client.CallAsync(
                    "/etcdserverpb.Cluster/MemberPromote", request, MemberPromoteResponse.Parser);
                return true;
            }
            catch (GrpcException problem)
                when (problem.Message.Contains("in sync with leader", StringComparison.Ordinal))
            {
                return false;
            }
        });

        // The answer comes from another member. Until this one has applied the change too, it refuses most requests.
        await Eventually.UntilAsync("the voter takes itself for a learner", async () => !(await learner.Client.StatusAsync()).IsLearner);
    }

    /// <summary>Changes the peer URL of a member in the cluster. The member uses it after its next start.</summary>
    public static async Task UpdateAsync(ManagedMember through, ManagedMember member)
    {
        var id = await IdOfAsync(through, member);
        member.PeerUrl = $"http://127.0.0.1:{FreePorts.Take()}";
        await through.Client.CallAsync(
            "/etcdserverpb.Cluster/MemberUpdate", new MemberUpdateRequest { ID = id, PeerURLs = { member.PeerUrl } },
            MemberUpdateResponse.Parser);
    }

    /// <summary>Changes the peer URL of a running member and restarts it.</summary>
    public static async Task MoveAsync(EtcdCluster cluster, ManagedMember member)
    {
        await UpdateAsync(member, member);
        await member.StopAsync();
        await member.StartAsync();
        await cluster.WaitHealthyAsync();
    }

    /// <summary>Removes a member as a follower, whose process then exits.</summary>
    public static async Task RemoveAsync(EtcdCluster cluster, ManagedMember through, ManagedMember member)
    {
        // A removed leader has only a second to tell the others. The last of two voters that misses it never leads again.
        await cluster.MoveLeaderAsync(through);
        var request = new MemberRemoveRequest { ID = await IdOfAsync(through, member) };
        await through.Client.CallAsync("/etcdserverpb.Cluster/MemberRemove", request, MemberRemoveResponse.Parser);
        await member.Server.WaitForExitAsync();
    }

    /// <summary>
    /// Waits until each running voter lists all members with their names and URLs, and the same learners. Learners do
    /// not answer member list requests.
    /// </summary>
    public static async Task AssertListedAsync(EtcdCluster cluster, params ManagedMember[] learners)
    {
        var expected = string.Join('\n', cluster.Members.Select(member =>
            $"{member.Name} {member.PeerUrl} {member.ClientUrl}{(learners.Contains(member) ? " learner" : "")}"));
        foreach (var member in cluster.Running.Except(learners).ToList())
        {
            await Eventually.UntilAsync(
                $"{member} lists other members than\n{expected}", async () => await ListAsync(member) == expected);
        }
    }

    private static async Task<string> ListAsync(ManagedMember member) => string.Join(
        '\n',
        (await member.Client.MembersAsync(linearizable: false)).Members
            .OrderBy(one => one.Name, StringComparer.Ordinal)
            .Select(one => $"{one.Name} {string.Join(',', one.PeerURLs)} {string.Join(',', one.ClientURLs)}"
                + (one.IsLearner ? " learner" : "")));

    private static async Task<ulong> IdOfAsync(ManagedMember through, ManagedMember member) =>
        (await through.Client.MembersAsync()).Members.Single(one => one.PeerURLs.Contains(member.PeerUrl)).ID;
}
