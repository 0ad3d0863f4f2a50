using System.Text.Json.Nodes;
using Google.Protobuf;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Doctor;

/// <summary><c>etcdctl clients</c>, and the clients that <c>doctor</c> names.</summary>
public sealed class ClientListTests
{
    [Fact]
    public async Task A_busy_writer_and_a_watcher_that_does_not_read_are_listed_with_their_members()
    {
        await using var cluster = await EtcdCluster.StartAsync(
            ClusterOptions.Of(ServerKind.Netcd, 3) with { Tls = true, Flags = [DoctorRun.NoSyncs, ClusterOptions.SteadyLeader] });
        string[] flags = [$"--endpoints={cluster.Members[0].ClientUrl}", .. cluster.ClientFlags];
        using var stalled = cluster.Members[2].NewClient();
        using var watch = stalled.Watch();
        await watch.WriteAsync(new WatchRequest { CreateRequest = new() { Key = V3Client.Bytes("large"), StartRevision = 1 } });
        await watch.WriteAsync(new WatchRequest { CreateRequest = new() { Key = V3Client.Bytes("quiet") } });
        for (var i = 0; i < 40; i++)
        {
            await cluster.Members[0].Client.PutAsync(new PutRequest { Key = V3Client.Bytes("large"), Value = ByteString.CopyFrom(new byte[1 << 20]) });
        }

        using var writer = cluster.Members[1].NewClient();
        using var stop = new CancellationTokenSource();

        // Clients below three requests a second are not named. One request at a time stays below that on a busy machine.
        var writing = Task.WhenAll(Enumerable.Range(0, 32).Select(_ => WriteAsync(writer, stop.Token)));
        var members = (await CtlAsync(["clients", "--cluster", "-w", "json", .. flags])).Success
            .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonNode.Parse(line)!).ToDictionary(one => (string)one["member"]!);
        var table = (await CtlAsync(["clients", "--cluster", "--sort=lag", "--limit=1", .. flags])).Success;
        var doctor = (await CtlAsync(["doctor", .. flags])).Output;
        await stop.CancelAsync();
        await writing;

        var busiest = members["m2"]["clients"]![0]!;
        Assert.Equal("kube-apiserver-etcd-client", (string?)busiest["certificate"]);
        Assert.InRange((double)busiest["writesPerSecond"]!, 3, (double)busiest["requestsPerSecond"]! + 1);
        Assert.InRange((double)busiest["receivedBytesPerSecond"]!, 100, 1e9);
        var slow = Assert.Single(members["m3"]["clients"]!.AsArray(), one => (long)one!["watchers"]! > 0)!;
        Assert.Equal((2, 1), ((int)slow["watchers"]!, (int)slow["slowWatchers"]!));
        Assert.InRange((long)slow["lag"]!, 10, long.MaxValue);

        Assert.Matches(@"^MEMBER +ADDRESS +NAME .* LAG\nm3 +127\.0\.0\.1:\d+ +kube-apiserver-etcd-client .* 2 \(1 slow\) +\d+\n", table);
        Assert.Contains($"busiest client: kube-apiserver-etcd-client at {busiest["address"]} on m2, ", doctor, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_root_may_list_and_a_client_that_connects_for_each_request_is_found()
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"), "--bcrypt-cost=4");
        const string Odd = "job\u001b[2J\n";
        var go = new Etcdctl(server.ClientUrl);
        await go.OkAsync("user", "add", "root:secret");
        await go.OkAsync("user", "add", $"{Odd}:secret");
        await go.OkAsync("auth", "enable");
        string[] list = ["clients", $"--endpoints={server.ClientUrl}"];

        var denied = await CtlAsync([.. list, $"--user={Odd}:secret"]);
        Assert.Equal((1, ""), (denied.ExitCode, denied.Output));
        Assert.Contains("permission denied (listing clients needs the role root)", denied.Error, StringComparison.Ordinal);

        var listing = CtlAsync([.. list, "--user=root:secret", "--sample=5s"]);
        while (!listing.IsCompleted)
        {
            await go.OkAsync("lease", "list", $"--user={Odd}:secret");
        }

        Assert.Matches(@"\n\S+ +127\.0\.0\.1 +job\\x1b\[2J\\n +\d+ closed ", (await listing).Success);
        Assert.DoesNotContain("root", (await listing).Success, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Go_etcd_is_said_to_need_netcd_and_the_other_members_are_still_listed()
    {
        await using var cluster = await EtcdCluster.StartAsync(new ClusterOptions(ServerKind.Go, ServerKind.Netcd, ServerKind.Netcd));
        var result = await CtlAsync(["clients", "--cluster", "--sample=10ms", "-w", "json", $"--endpoints={cluster.Members[0].ClientUrl}"]);
        Assert.Equal((1, 2), (result.ExitCode, result.Output.Count('\n')));
        Assert.StartsWith($"Error: {cluster.Members[0].ClientUrl}: listing clients needs netcd: ", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--sample=0s",  "--sample must be from 1ms to 1m")]
    [InlineData("--sample=61s", "--sample must be from 1ms to 1m")]
    [InlineData("--limit=-1",   "--limit must be 0 or more")]
    [InlineData("--sort=name",  "--sort must be one of requests, writes, bytes, watchers, lag")]
    public async Task Bad_flags_are_refused_before_connecting(string flag, string error) =>
        Assert.Equal(new ProcessResult(128, "", $"Error: {error}\n"), await CtlAsync(["clients", flag, $"--endpoints=127.0.0.1:{FreePorts.Take()}"]));

    private static Task<ProcessResult> CtlAsync(string[] arguments) =>
        ProcessRunner.RunAsync(Programs.NetcdCtl, [.. arguments, "--command-timeout=20s"]);

    private static async Task WriteAsync(V3Client client, CancellationToken stop)
    {
        for (var i = 0; !stop.IsCancellationRequested; i++)
        {
            await client.PutAsync($"small/{i % 100}", "v");
            await Task.Delay(50, CancellationToken.None);
        }
    }
}
