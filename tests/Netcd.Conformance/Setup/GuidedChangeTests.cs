using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;
using Xunit.Abstractions;

namespace Netcd.Conformance.Setup;

[StartsEarly]
public sealed class GuidedChangeTests(ITestOutputHelper log)
{
    // Go etcd drops the writes that reach its leader during a hand-over, and they time out.
    private const string GoLeaderStops = "restart of the leader of Go etcd";

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task A_replaced_member_growth_to_five_and_new_CAs_fail_no_request(ServerKind kind)
    {
        // An election loses the writes on their way to the old leader, and a busy machine can hold that up for over a second.
        await using var cluster = new FolderCluster(kind) { HasSteadyLeader = true };
        await cluster.InitAsync("abc");
        var pause = TimeSpan.FromMilliseconds(kind == ServerKind.Go ? 40 : 5);
        await using var load = new ClientLoad(cluster.NewClient("abcde"), writers: 4, pause);
        await load.WaitForWritesAsync(100);

        load.Phase = "replace";
        var follower = await cluster.IsLeaderAsync('c') ? 'b' : 'c';
        var old = await cluster.IdAsync(follower);
        await cluster[follower].StopAsync();
        await using (var replace = cluster.Guide("member", "replace", old, "--yes"))
        {
            await cluster.StartWhenAskedAsync(replace, follower);
            await replace.FinishAsync("The cluster has 3 voters.");
            log.WriteLine(replace.ToString());
        }

        Assert.NotEqual(old, await cluster.IdAsync(follower));
        load.Phase = "grow";
        _ = (await cluster.CertsAsync("add-member", "e=127.0.0.5")).Success;
        _ = (await cluster.CertsAsync("add-member", "d=127.0.0.4")).Success;
        foreach (var name in "de")
        {
            await using var add = cluster.Guide("member", "add", $"{name}", $"--peer-urls={cluster.PeerUrl(name)}", "--learner", "--promote", "--yes");
            await cluster.StartWhenAskedAsync(add, name);
            await add.FinishAsync($"Promoted {name}.");
        }

        Assert.Equal("a b c d e", await cluster.MembersAsync());
        var oldAdmin = await File.ReadAllTextAsync($"{cluster.Folder}/admin/client.pem");
        for (var step = 1; step <= 3; step++)
        {
            load.Phase = $"rotation, step {step}";
            log.WriteLine((await cluster.CertsAsync("rotate-ca", "--yes")).Success);
            await load.UseAsync(cluster.NewClient("abcde"));
            await DeliverAsync(cluster, "abcde", restarts: kind == ServerKind.Go && step != 2, load);
        }

        await load.UseAsync(cluster.NewClient("abcde"));
        await cluster.WaitHealthyAsync("abcde");
        await load.StopAsync();
        log.WriteLine($"{kind}: {load.Acknowledged.Count} puts and as many reads, {load.Failures.Count} failed");
        Assert.All(load.Failures, failure => Assert.StartsWith(GoLeaderStops, failure, StringComparison.Ordinal));
        await using var reader = cluster.NewClient("e");
        Assert.Equal(load.Acknowledged.Count, (await ClientLoad.ReadAsync(reader)).Intersect(load.Acknowledged).Count());
        await File.WriteAllTextAsync($"{cluster.Folder}/admin/client.pem", oldAdmin);
        Assert.NotEqual(0, (await cluster.CtlAsync("get", "a", "--command-timeout=1s")).ExitCode);
    }

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task A_working_leader_leaves_last_and_an_interrupted_replacement_continues(ServerKind kind)
    {
        await using var cluster = new FolderCluster(kind);
        await cluster.InitAsync("a");
        var old = await cluster.IdAsync('a');
        Assert.Contains("only voter", (await cluster.CtlAsync("member", "replace", old, "--yes")).Error, StringComparison.Ordinal);
        _ = (await cluster.CertsAsync("add-member", "b=127.0.0.2")).Success;
        string[] replace = ["member", "replace", old, "--name=b", $"--peer-urls={cluster.PeerUrl('b')}"];

        var shown = await cluster.CtlAsync(replace);
        Assert.Matches(@"^Plan:\n  1\. Add b [^\n]*\n +.*promote it\.\n  2\. Move the leadership .*\n  3\. Remove a ", shown.Output);
        Assert.Equal((1, "a"), (shown.ExitCode, await cluster.MembersAsync()));
        await using (var first = cluster.Guide([.. replace, "--yes"]))
        {
            await first.WaitForAsync("Start b now");
            Assert.Equal(143, await first.InterruptAsync());
        }

        Assert.Contains(
            "has never started, and takes the place",
            (await cluster.CtlAsync("member", "add", "c", $"--peer-urls={cluster.PeerUrl('c')}", "--learner", "--promote", "--yes")).Error,
            StringComparison.Ordinal);
        await using var second = cluster.Guide([.. replace, "--yes"]);
        await cluster.StartWhenAskedAsync(second, 'b');
        await second.FinishAsync("Removed a");
        await cluster['a'].WaitForExitAsync();
        Assert.Equal("b", await cluster.MembersAsync());
    }

    [Fact]
    public async Task A_replacement_that_is_killed_after_the_removal_remembers_the_member()
    {
        await using var cluster = new FolderCluster(ServerKind.Netcd);
        await cluster.InitAsync("abc");
        var old = await cluster.IdAsync('c');
        await cluster.KillAsync("c");
        await cluster.WaitHealthyAsync("ab");
        Assert.Contains("only while all voters work", (await cluster.CtlAsync("member", "replace", await cluster.IdAsync('b'), "--yes")).Error, StringComparison.Ordinal);
        await using (var first = cluster.Guide("member", "replace", old, "--yes"))
        {
            await first.WaitForAsync("Removed c");
        }

        await using var second = cluster.Guide("member", "replace", old, "--yes");
        await cluster.StartWhenAskedAsync(second, 'c');
        await second.FinishAsync("The cluster has 3 voters.");
        Assert.Equal("a b c", await cluster.MembersAsync());
        Assert.StartsWith(
            "Nothing is left to do.",
            (await cluster.CtlAsync("member", "add", "c", $"--peer-urls={cluster.PeerUrl('c')}", "--learner", "--promote")).Success,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unfinished_replacement_comes_first_and_a_repeated_one_removes_nobody()
    {
        await using var cluster = new FolderCluster(ServerKind.Netcd);
        await cluster.InitAsync("abc");
        await cluster.KillAsync("c");
        await cluster.WaitHealthyAsync("ab");
        await using (var first = cluster.Guide("member", "replace", "c", "--yes"))
        {
            // A learner of Go etcd needs an entry after its snapshot, also in an idle cluster.
            await first.WaitForAsync("Start c now");
            await using var client = cluster.NewClient("a");
            var before = await client.Maintenance.StatusAsync();
            await Eventually.UntilAsync("no new entries", async () => (await client.Maintenance.StatusAsync()).RaftIndex > before.RaftIndex + 1);
            Assert.Equal(before.Header.Revision, (await client.Maintenance.StatusAsync()).Header.Revision);
        }

        await using var second = cluster.Guide("member", "replace", "b", "--yes");
        await cluster.StartWhenAskedAsync(second, 'c');
        await second.WaitForAsync("works, so it may have been replaced already");
        Assert.Equal("a b c", await cluster.MembersAsync());
        Assert.Contains("replaced already", (await cluster.CtlAsync("member", "replace", "c", "--yes")).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_learner_that_advertises_another_address_is_found_through_the_folder()
    {
        await using var cluster = new FolderCluster(ServerKind.Netcd);
        await cluster.InitAsync("abc");
        _ = (await cluster.CertsAsync("add-member", "d=127.0.0.4")).Success;
        var (path, elsewhere) = ($"{cluster.Folder}/d/etcd.yaml", $"https://127.0.0.4:{FreePorts.Take()}");
        await File.WriteAllTextAsync(path, (await File.ReadAllTextAsync(path)).Replace(
            $"advertise-client-urls: {cluster.ClientUrl('d')}", $"advertise-client-urls: {elsewhere}", StringComparison.Ordinal));

        await using var add = new GuidedCommand(cluster.AsAdmin(
            Programs.NetcdCtl, ["member", "add", "d", $"--peer-urls={cluster.PeerUrl('d')}", "--learner", "--promote", "--yes"], "abc"));
        await cluster.StartWhenAskedAsync(add, 'd');

        await add.FinishAsync("Promoted d. The cluster has 4 voters.");
        Assert.Contains($"{elsewhere}, false", (await cluster.CtlAsync("member", "list")).Success, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Wrong_credentials_are_not_taken_for_a_lost_member()
    {
        await using var cluster = new FolderCluster(ServerKind.Go);
        await cluster.InitAsync("a");
        foreach (var command in new[] { "user add root:secret", "user add app:secret", "user grant-role root root", "auth enable" })
        {
            _ = (await cluster.CtlAsync(command.Split(' '))).Success;
        }

        _ = (await cluster.CertsAsync("add-client", "app")).Success;
        File.Copy($"{cluster.Folder}/clients/app/client.pem", $"{cluster.Folder}/admin/client.pem", overwrite: true);
        foreach (var user in new[] { "app:secret", "root:wrong" })
        {
            var result = await cluster.CtlAsync("member", "add", "b", $"--peer-urls={cluster.PeerUrl('b')}", "--learner", "--promote", $"--user={user}");
            Assert.EndsWith("Run this as a user with the role root\n", result.Error, StringComparison.Ordinal);
        }
    }

    // Go etcd reads its CAs only when it starts.
    private static async Task DeliverAsync(FolderCluster cluster, string names, bool restarts, ClientLoad load)
    {
        var phase = load.Phase;
        foreach (var name in names)
        {
            cluster.Copy(name);
            if (restarts)
            {
                load.Phase = await cluster.IsLeaderAsync(name) ? GoLeaderStops : phase;
                await load.WaitForWritesAsync(50);
                await cluster[name].StopAsync();
                await cluster.StartAsync($"{name}");
            }

            await load.WaitForWritesAsync(20);
            load.Phase = phase;
        }
    }
}
