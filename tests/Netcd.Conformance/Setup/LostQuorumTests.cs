using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;
using Xunit.Abstractions;

namespace Netcd.Conformance.Setup;

[StartsEarly]
public sealed class LostQuorumTests(ITestOutputHelper log)
{
    [Theory]
    [InlineData(ServerKind.Netcd, 3, false, 1)]
    [InlineData(ServerKind.Netcd, 3, true,  0)]
    [InlineData(ServerKind.Netcd, 5, false, 0)]
    [InlineData(ServerKind.Netcd, 5, true,  1)]
    [InlineData(ServerKind.Go,    3, false, 0)]
    [InlineData(ServerKind.Go,    3, true,  1)]
    [InlineData(ServerKind.Go,    5, false, 2)]
    [InlineData(ServerKind.Go,    5, true,  3)]
    public async Task Every_acknowledged_write_that_a_survivor_held_is_recovered(ServerKind kind, int size, bool isBestStopped, int firstRound)
    {
        var rounds = Counts.Read("NETCD_RECOVER_ROUNDS", 1);
        for (var round = firstRound; round < firstRound + rounds; round++)
        {
            // Each member that comes back takes 5 s, for which etcd wants to have been connected to the others.
            await using var cluster = new FolderCluster(kind);
            var addsBack = round == firstRound && (rounds > 1 || (size == 3 && !isBestStopped));
            log.WriteLine($"round {round}: {await new LostQuorumRun(cluster, size, isBestStopped, round).RunAsync(addsBack)}");
        }
    }

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task A_quorum_is_left_alone_and_no_member_starts_on_half_of_a_recovery(ServerKind kind)
    {
        await using var cluster = new FolderCluster(kind);
        await cluster.InitAsync("abc");
        await cluster.KillAsync("c");
        await cluster.WaitHealthyAsync("ab");
        _ = (await cluster.CtlAsync("put", "kept", "yes")).Success;
        AssertRefused("a quorum lives", await cluster.CtlAsync("recover", "--yes", "--lost=b"));
        AssertRefused("a quorum lives", await cluster.RecoverAsync('c', "--yes"));
        AssertRefused("is in use", await cluster.RecoverAsync('a', "--yes", "--lost=b"));
        await cluster.KillAsync("b");
        AssertRefused("Start b, and nothing is lost", await cluster.CtlAsync("recover", "--yes", $"--data-dir={cluster.DataDirectory('b')}"));
        await cluster.KillAsync("a");
        AssertRefused("add --yes", await cluster.RecoverAsync('a', "--gone=never-joined"));
        AssertRefused("of another cluster", await cluster.CtlAsync("recover", $"--data-dir={cluster.DataDirectory('a')}", $"--backup={Fixtures.Path("kube-registry.snap.gz")}"));
        Assert.Equal(["member"], Directory.GetFileSystemEntries(cluster.DataDirectory('a')).Select(Path.GetFileName));

        // Only the removal of the barrier is missing.
        _ = (await cluster.RecoverAsync('a', "--yes")).Success;
        Directory.CreateDirectory($"{cluster.DataDirectory('a')}/member/wal/ffffffffffffffff-0000000000000000.wal");
        await cluster.StartAsync("bc");
        AssertRefused("a quorum lives", await cluster.RecoverAsync('a', "--yes"));
        var advice = await cluster.CtlAsync("recover", $"--data-dir={cluster.DataDirectory('a')}");
        AssertRefused("a quorum lives", advice);
        Assert.Matches("--undo --expect-cluster=[0-9a-f]+ --expect-member=[0-9a-f]+\nStart a", advice.Error);
        await cluster.KillAsync("bc");
        await cluster.LaunchAsync('a');
        Assert.NotEqual(0, await cluster['a'].WaitForExitAsync());
        Assert.Contains(kind == ServerKind.Go ? "is a directory" : "run etcdutl recover again", cluster['a'].Log, StringComparison.Ordinal);
        Assert.Contains("[unfinished-recovery]", (await ProcessRunner.RunAsync(Programs.NetcdUtl, ["doctor", $"--data-dir={cluster.DataDirectory('a')}"])).Output, StringComparison.Ordinal);
        Assert.Contains("Continue at revision 5000000002,", (await cluster.RecoverAsync('a', "--yes", "--bump-revision=5000000000")).Success, StringComparison.Ordinal);
        Assert.Contains("nothing is left to recover", (await cluster.RecoverAsync('a', "--yes")).Success, StringComparison.Ordinal);
        await cluster.StartAsync("a");
        Assert.Equal("kept\nyes\n", (await cluster.CtlAsync("get", "kept")).Success);
        Assert.Equal(
            "kept\nyes\n",
            (await ProcessRunner.RunAsync(Programs.NetcdUtl, ["get", "kept", "--uncommitted", $"--from={cluster.DataDirectory('a')}/before-recover-1"])).Success);
        await cluster.KillAsync("a");
        AssertRefused("may have new writes", await cluster.RecoverAsync('a', "--yes", "--undo"));
    }

    [Fact]
    public async Task A_recovery_takes_a_valid_peer_URL_and_says_how_to_change_it_afterwards()
    {
        await using var cluster = new FolderCluster(ServerKind.Netcd);
        await cluster.InitAsync("abc");
        await cluster.KillAsync("abc");
        Assert.Contains("--peer-urls: ", (await cluster.RecoverAsync('a', "--yes", "--peer-urls=nowhere")).Error, StringComparison.Ordinal);
        _ = (await cluster.RecoverAsync('a', "--yes", "--peer-urls=https://127.0.0.9:7")).Success;
        _ = (await cluster.RecoverAsync('a', "--yes", "--peer-urls=https://127.0.0.9:7")).Success;
        var again = await cluster.RecoverAsync('a', "--yes", "--peer-urls=https://127.0.0.9:8");
        AssertRefused("its peer URLs stay", again);

        await cluster.StartAsync("a");

        Assert.Contains(", a, https://127.0.0.9:7, ", (await cluster.CtlAsync("member", "list")).Success, StringComparison.Ordinal);
        _ = (await cluster.CtlAsync(again.Error.Split("etcdctl ")[^1].Trim().Split(' '))).Success;
        Assert.Contains(", a, https://127.0.0.9:8, ", (await cluster.CtlAsync("member", "list")).Success, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData('a', "its peer URLs stay")]
    [InlineData('b', "b was recovered, but the chosen member is a")]
    public async Task A_waiting_recovery_notices_the_wrong_peer_URL_and_the_wrong_member_at_the_right_one(char recovered, string refusal)
    {
        const string Moved = "--peer-urls=https://127.0.0.9:7";
        await using var cluster = new FolderCluster(ServerKind.Netcd);
        await cluster.InitAsync("abc");
        var urls = (await cluster.CtlAsync("member", "list")).Success.Split('\n').Select(line => line.Split(", "));
        await cluster.KillAsync("bc");
        var taken = await cluster.CtlAsync("recover", $"--peer-urls={urls.First(row => row[2] == "b")[3]}");
        Assert.Contains("has the URL of b, which is to be added back", taken.Error, StringComparison.Ordinal);
        await using var guide = cluster.Guide("recover", "--yes", "--add=none", Moved);
        await guide.WaitForAsync("Stop a now");
        await cluster.KillAsync("a");

        _ = (await cluster.RecoverAsync(recovered, recovered == 'a' ? ["--yes"] : ["--yes", Moved])).Success;
        await cluster.StartAsync($"{recovered}");

        await guide.WaitForAsync(refusal);
    }

    [Fact]
    public async Task An_interrupted_recovery_keeps_its_choice_and_its_former_members()
    {
        await using var cluster = new FolderCluster(ServerKind.Netcd);
        await cluster.InitAsync("abcde");
        await cluster.KillAsync("cde");
        await using (var first = cluster.Guide("recover", "--yes", "--lost=b", "--restart"))
        {
            await first.WaitForAsync("Stop a now");
        }

        // Now b is the only member that answers.
        await cluster.KillAsync("a");
        Assert.Contains("An interrupted run has chosen a", (await cluster.CtlAsync("recover")).Output, StringComparison.Ordinal);
        Assert.Contains("An interrupted run has chosen a", (await cluster.CtlAsync("recover", "--restart")).Output, StringComparison.Ordinal);
        await cluster.KillAsync("b");
        Assert.Contains("An interrupted run has chosen a", (await cluster.CtlAsync("recover")).Output, StringComparison.Ordinal);
        _ = (await cluster.RecoverAsync('a', "--yes")).Success;
        await cluster.StartAsync("a");
        await using var second = cluster.Guide("recover", "--yes", "--add=d", "--restart");
        await cluster.StartWhenAskedAsync(second, 'd');
        await second.FinishAsync("The recovery is finished.");
        Assert.Equal("a d", await cluster.MembersAsync());
        AssertRefused("a quorum lives", await cluster.CtlAsync("recover", "--yes"));
        AssertRefused("may have writes that the cluster lacks", await cluster.CtlAsync("recover", $"--data-dir={cluster.DataDirectory('c')}"));
    }

    [Fact]
    public async Task A_quorum_that_returns_while_the_command_waits_is_left_alone()
    {
        await using var cluster = new FolderCluster(ServerKind.Netcd);
        await cluster.InitAsync("abc");
        await cluster.KillAsync("bc");
        await using var remote = cluster.Guide("recover", "--yes");
        await remote.WaitForAsync("Stop a now");
        await using var local = cluster.Guide("recover", "--yes", $"--data-dir={cluster.DataDirectory('a')}");
        await local.WaitForAsync("Stop a now");

        await cluster.StartAsync("bc");
        await remote.WaitForAsync("the former members have a quorum again");
        AssertRefused("nothing to recover", await cluster.CtlAsync("recover"));
        Assert.Empty(Directory.GetFiles($"{cluster.Folder}/../state/netcd"));
        await cluster.KillAsync("a");

        await local.WaitForAsync("a quorum lives");
        Assert.Equal(["member"], Directory.GetFileSystemEntries(cluster.DataDirectory('a')).Select(Path.GetFileName));
    }

    [Fact]
    public async Task A_second_survivor_is_refused_and_so_is_the_log_of_a_running_member()
    {
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3));
        await cluster.WaitHealthyAsync();
        var (first, second) = (cluster.Members[0], cluster.Members[1]);
        await Task.WhenAll(cluster.Members.Select(member => member.KillAsync()));
        _ = (await RecoverAsync(first)).Success;
        await first.StartAsync();

        AssertRefused("is recovered already, at", await RecoverAsync(second, $"--lost={first.Name}"));
        await first.KillAsync();
        second.Launch();
        await Eventually.UntilAsync("the log is not locked", async () =>
            (await RecoverAsync(cluster.Members[2], $"--wal-dir={second.DataDirectory}/member/wal", "--yes=false")).Error.Contains("wal is in use", StringComparison.Ordinal));

        static Task<ProcessResult> RecoverAsync(ManagedMember member, params string[] flags) =>
            ProcessRunner.RunAsync(Programs.NetcdUtl, ["recover", $"--data-dir={member.DataDirectory}", "--yes", .. flags]);
    }

    private static void AssertRefused(string reason, ProcessResult result)
    {
        Assert.True(result.Error.Contains(reason, StringComparison.Ordinal), result.Output + result.Error);
        Assert.Equal(1, result.ExitCode);
    }
}
