using System.Text.Json.Nodes;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Takeover;
using Netcd.TestKit;

namespace Netcd.Conformance.Doctor;

/// <summary>Clusters whose members are stopped, or do not form one cluster.</summary>
[StartsEarly]
public sealed class DoctorQuorumTests
{
    [Theory]
    [MemberData(nameof(DoctorRun.Kinds), MemberType = typeof(DoctorRun))]
    public async Task One_paused_member_is_a_warning_and_two_are_a_lost_quorum(string kind)
    {
        await using var cluster = await DoctorRun.StartAsync(kind, 3);
        await cluster.MoveLeaderAsync(cluster.Members[2]);

        await cluster.Members[2].SignalAsync("STOP");
        (await DoctorRun.OfAsync(cluster)).Names(1, "unreachable", "m3 does not answer", "One more failure");

        await cluster.Members[1].SignalAsync("STOP");
        (await DoctorRun.OfAsync(cluster)).Names(2, "no-quorum", "m2 and m3 do not answer", " recover");
    }

    [Theory]
    [MemberData(nameof(DoctorRun.Kinds), MemberType = typeof(DoctorRun))]
    public async Task A_member_that_was_restarted_without_a_quorum_is_not_called_dead(string kind)
    {
        await using var cluster = await DoctorRun.StartAsync(kind, 3);
        var first = cluster.Members[0];

        // A commit index reaches the disk with the next entry. Without one, the member may forget its client URLs.
        await first.Client.PutAsync("key", "value");
        await Task.WhenAll(cluster.Members.Select(member => member.KillAsync()));
        first.Launch();
        using var web = new HttpClient();
        await Eventually.UntilAsync("no peer port", () => web.GetStringAsync(first.PeerUrl + "/members")
            .ContinueWith(page => page.IsCompletedSuccessfully && page.Result.Contains(first.ClientUrl, StringComparison.Ordinal), TaskScheduler.Default));

        var run = await DoctorRun.AtAsync($"{first.ClientUrl},{first.PeerUrl}");

        // Go's etcd serves gRPC on its peer port too.
        run.Names(2, "no-quorum", "m2 and m3 do not answer", kind == "Go" ? "m1 has no leader" : "m1 answers at its peer port");
    }

    [Theory]
    [MemberData(nameof(DoctorRun.Kinds), MemberType = typeof(DoctorRun))]
    public async Task A_quorum_that_is_lost_during_the_check_is_lost(string kind)
    {
        await using var cluster = await DoctorRun.StartAsync(kind, 3);
        await cluster.MoveLeaderAsync(cluster.Members[0]);
        var before = (await cluster.Members[0].Client.StatusAsync()).RaftIndex;

        // The requests of the check go through the log.
        var run = DoctorRun.OfAsync(cluster, "--sample=8s");
        await Eventually.UntilAsync("no check", async () => (await cluster.Members[0].Client.StatusAsync()).RaftIndex > before + 2);
        await Task.WhenAll(cluster.Members.Skip(1).Select(member => member.KillAsync()));

        (await run).Names(2, "no-quorum", "m2 and m3 do not answer");
    }

    [Theory]
    [MemberData(nameof(DoctorRun.Kinds), MemberType = typeof(DoctorRun))]
    public async Task Members_that_were_started_alone_are_different_clusters(string kind)
    {
        await using var one = await DoctorRun.StartAsync(kind, 1);
        await using var other = await DoctorRun.StartAsync(kind, 1);

        var run = await DoctorRun.AtAsync($"{one.Members[0].ClientUrl},{other.Members[0].ClientUrl}");

        await SaveBothSidesTwiceAsync(run.Names(2, "different-clusters", "2 different clusters"));
    }

    [Theory]
    [MemberData(nameof(DoctorRun.Kinds), MemberType = typeof(DoctorRun))]
    public async Task A_member_that_was_forced_into_a_new_cluster_lists_other_voters(string kind)
    {
        await using var cluster = await DoctorRun.StartAsync(kind, 3);
        await cluster.Members[2].StopAsync();
        cluster.Members[2].OwnFlags = ["--force-new-cluster", $"--listen-peer-urls=http://127.0.0.1:{FreePorts.Take()}"];
        await cluster.Members[2].StartAsync();
        await cluster.LeaderAmongAsync(cluster.Members.Take(2));

        await SaveBothSidesTwiceAsync((await DoctorRun.OfAsync(cluster)).Names(2, "different-voters", "each side has a quorum"));
    }

    [Theory]
    [MemberData(nameof(DoctorRun.Kinds), MemberType = typeof(DoctorRun))]
    public async Task A_forgotten_learner_is_promoted_by_the_recommended_command(string kind)
    {
        await using var cluster = await DoctorRun.StartAsync(kind, 1, MemberSteps.AtOnce);
        await MemberSteps.JoinAsync(cluster, cluster.Members[0], Enum.Parse<ServerKind>(kind), isLearner: true);

        var finding = (await DoctorRun.OfAsync(cluster)).Names(1, "forgotten-learner", "m2 has caught up");
        await DoctorRun.FollowAsync(finding["next"]![0]!);

        (await DoctorRun.OfAsync(cluster)).Names(1, "even-voters", "stops if either member fails");
    }

    [Fact]
    public async Task Different_versions_are_a_warning_and_a_member_of_3_4_survives_the_check()
    {
        await using var cluster = await EtcdCluster.StartAsync(
            new ClusterOptions(ServerKind.Go3423, ServerKind.Go, ServerKind.Netcd) { Flags = [DoctorRun.NoSyncs] });
        await cluster.Members[0].Client.PutAsync("k", "v");

        var run = await DoctorRun.OfAsync(cluster);

        run.Names(1, "version-skew", "m1 runs 3.4.23", $"m2 runs {(await cluster.Members[1].Client.StatusAsync()).Version}");
        Assert.Equal(["backups"], run.Each("notChecked", "subject").Where(one => !one.Contains("disk", StringComparison.Ordinal)));
    }

    [Theory]
    [MemberData(nameof(DoctorRun.Kinds), MemberType = typeof(DoctorRun))]
    public async Task Without_a_quorum_nobody_can_log_in_so_the_metrics_stand_in(string kind)
    {
        await using var cluster = await DoctorRun.StartAsync(kind, 3, "--bcrypt-cost=4");
        await cluster.Ctl().OkAsync("user", "add", "root:very-secret");
        await cluster.Ctl().OkAsync("user", "grant-role", "root", "root");
        await cluster.Ctl().OkAsync("auth", "enable");
        var saved = cluster.PathOf("saved.json");

        var before = await DoctorRun.OfAsync(cluster, "--user=root:very-secret", $"--save={saved}");
        await Task.WhenAll(cluster.Members.Skip(1).Select(member => member.KillAsync()));
        var after = await DoctorRun.OfAsync(cluster, "--user=root:very-secret");

        before.Names(1, "open-peer-port", "without a certificate");
        Assert.DoesNotContain(before.Each("notChecked", "subject"), one => one.Contains("hash", StringComparison.Ordinal));
        after.Names(2, "no-quorum", "has no leader", " recover");
        Assert.DoesNotContain("very-secret", after.Result.Output + await File.ReadAllTextAsync(saved), StringComparison.Ordinal);
    }

    // The second time, one side may have been given up, and its file may be the only copy of its data.
    private static async Task SaveBothSidesTwiceAsync(JsonNode finding)
    {
        using var directory = new TemporaryDirectory();
        foreach (var command in finding["next"]!.AsArray().Select(step => $"{step!["command"]}").Where(text => text.Length > 0))
        {
            var line = $"cd '{directory.Path}' && {command}";
            Assert.StartsWith("Snapshot saved at ", (await DoctorRun.PasteAsync(line)).Success, StringComparison.Ordinal);
            Assert.Contains("exists, and nothing was saved", (await DoctorRun.PasteAsync(line)).Error, StringComparison.Ordinal);
        }

        Assert.Equal(2, Directory.GetFiles(directory.Path).Length);
    }
}
