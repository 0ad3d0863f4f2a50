using Netcd.Conformance.Cluster;
using Netcd.Conformance.Cluster.Load;
using Netcd.Conformance.Doctor;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;
using Xunit.Abstractions;

namespace Netcd.Conformance.Releases;

/// <summary>
/// Clusters with mutual TLS move from release to release under writes, member by member. Each new member leads once.
/// </summary>
[StartsEarly]
public sealed class ReleaseSwapTests(ITestOutputHelper output)
{
    [ReleaseTheory(ServerKind.Go37)]
    [InlineData(ServerKind.Go37, "3.7.0")]
    [InlineData(ServerKind.Go, "3.5.0")]
    public Task A_cluster_moves_to_netcd_and_on_to_etcd_3_7(ServerKind first, string version) =>
        SwapAsync(first, (ServerKind.Netcd, version), (ServerKind.Go37, "3.7.0"));

    [ReleaseTheory(ServerKind.NetcdD163c43, ServerKind.Netcd020, ServerKind.Netcd96a27f5f, ServerKind.Netcd030)]
    [InlineData(ServerKind.NetcdD163c43,  "3.5", 20)]
    [InlineData(ServerKind.NetcdD163c43,  "3.6", 20)]
    [InlineData(ServerKind.Netcd020,      "3.5", 0)]
    [InlineData(ServerKind.Netcd020,      "3.7", 20)]
    [InlineData(ServerKind.Netcd96a27f5f, "3.5", 0)]
    [InlineData(ServerKind.Netcd96a27f5f, "3.7", 20)]
    [InlineData(ServerKind.Netcd030,      "3.5", 0)]
    [InlineData(ServerKind.Netcd030,      "3.7", 20)]
    public Task A_cluster_of_released_netcd_moves_to_this_one_and_back(ServerKind released, string highest, int pauseMs) =>
        SwapAsync(released, [$"--max-cluster-version={highest}"], [(ServerKind.Netcd, highest + ".0"), (released, highest + ".0")], pauseMs);

    [ReleaseFact(ServerKind.NetcdD163c43, ServerKind.Go37)]
    public Task A_cluster_of_released_netcd_moves_to_etcd_3_7_through_this_one() =>
        SwapAsync(ServerKind.NetcdD163c43, (ServerKind.Netcd, "3.5.0"), (ServerKind.Go37, "3.7.0"));

    [ReleaseFact(ServerKind.NetcdD163c43)]
    public async Task Doctor_names_the_program_of_each_member_during_an_upgrade()
    {
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(ServerKind.Go, 3) with { Tls = true });
        await cluster.Members[1].ReplaceAsync(ServerKind.NetcdD163c43);
        await cluster.Members[2].ReplaceAsync(ServerKind.Netcd);
        var own = (await ProcessRunner.RunAsync(Programs.Netcd, ["--version"])).Success.Split('\n')[1].Split(' ')[^1];
        string[] programs = ["Go etcd 3.5.30", "netcd before 0.2.0", $"netcd {own}"];

        // A busy machine can make doctor miss a member's metrics.
        await Eventually.EqualAsync(string.Join('\n', programs), async () =>
        {
            var facts = (await DoctorRun.OfAsync(cluster)).Json["facts"]!.AsArray().Select(fact => (string)fact!).ToList();
            return string.Join('\n', cluster.Members.Select(member =>
                facts.Find(fact => fact.StartsWith($"{member.Name} ", StringComparison.Ordinal))?.Split(", runs ")[^1]));
        });
    }

    [ReleaseFact(ServerKind.Go36, ServerKind.Go37)]
    public async Task A_cluster_of_etcd_3_7_goes_back_to_3_6_and_3_5_through_netcd()
    {
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(ServerKind.Go37, 3) with { Tls = true });
        await UntilVersionAsync(cluster, "3.7.0");
        var load = new WriteLoad(cluster, writersPerMember: 1);
        load.Start();
        await MoveAsync(cluster, load, ServerKind.Netcd, "3.7.0");
        await DowngradeAsync(cluster, "enable", "3.6");
        await UntilVersionAsync(cluster, "3.6.0");
        await MoveAsync(cluster, load, ServerKind.Go36, "3.6.0");
        await MoveAsync(cluster, load, ServerKind.Netcd, "3.6.0");
        await DowngradeAsync(cluster, "cancel");
        await DowngradeAsync(cluster, "enable", "3.5");
        await UntilVersionAsync(cluster, "3.5.0");
        await MoveAsync(cluster, load, ServerKind.Go, "3.5.0");
        await FinishAsync(cluster, load);
    }

    private static async Task DowngradeAsync(EtcdCluster cluster, params string[] action)
    {
        var result = await ProcessRunner.RunAsync(
            Programs.NetcdCtl,
            [$"--endpoints={cluster.Members[0].ClientUrl}", .. cluster.ClientFlags, .. Etcdctl.Patience, "downgrade", .. action]);
        Assert.True(result.ExitCode == 0, result.Error);
    }

    // Members of etcd 3.5 report no storage version.
    private static Task UntilVersionAsync(EtcdCluster cluster, string version) => Eventually.UntilAsync(
        $"the storage version is not {version}",
        async () => (await Task.WhenAll(cluster.Members.Select(member => member.Client.StatusAsync())))
            .All(status => status.StorageVersion == version || (version, status.StorageVersion) is ("3.5.0", "")));

    private static async Task MoveAsync(EtcdCluster cluster, WriteLoad load, ServerKind kind, string version)
    {
        foreach (var member in cluster.Members)
        {
            await member.ReplaceAsync(kind);
            await cluster.MoveLeaderAsync(member);
            await load.WaitForWriteAsync();
            await cluster.AssertSameHashesAsync(cluster.Members);
        }

        await UntilVersionAsync(cluster, version);
    }

    private Task SwapAsync(ServerKind first, params (ServerKind Kind, string Version)[] steps) => SwapAsync(first, [], steps);

    private async Task SwapAsync(ServerKind first, string[] flags, (ServerKind Kind, string Version)[] steps, int pauseMs = 0)
    {
        // Released servers run on the .NET runtime, and end before optimizing pays off.
        string[] runner = ["env", "DOTNET_TC_CallCountThreshold=0x1000", "DOTNET_EnableWriteXorExecute=0"];
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(first, 3) with { Tls = true, Flags = flags, Runner = runner });
        await UntilVersionAsync(cluster, steps[0].Version);
        var load = new WriteLoad(cluster, writersPerMember: 1) { Pause = TimeSpan.FromMilliseconds(pauseMs) };
        load.Start();
        foreach (var (kind, version) in steps)
        {
            await MoveAsync(cluster, load, kind, version);
        }

        await FinishAsync(cluster, load);
    }

    private async Task FinishAsync(EtcdCluster cluster, WriteLoad load)
    {
        await load.StopAsync();
        foreach (var member in cluster.Members)
        {
            await load.AssertServedAsync(member);
        }

        await cluster.AssertSameHashesAsync(cluster.Members);
        output.WriteLine($"{load.Acknowledged.Count} acknowledged writes are on all members; {load.Failed.Count} were not answered");
    }
}
