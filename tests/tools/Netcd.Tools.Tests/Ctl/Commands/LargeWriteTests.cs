using System.Globalization;
using Netcd.Client;
using Netcd.Ctl.Tests.Support;
using Netcd.Testing;
using Netcd.TestKit;
using Netcd.WebConsole.Tests;

namespace Netcd.Ctl.Tests.Commands;

/// <summary><c>revert</c> and <c>undelete</c> with more keys than one request has.</summary>
public sealed class LargeWriteTests
{
    private const int Keys = 1000;

    [Theory]
    [InlineData("revert --prefix /registry/configmaps/ --rev=GOOD", false)]
    [InlineData("revert --prefix /registry/configmaps/ --rev=GOOD", true)]
    [InlineData("undelete --prefix /registry/configmaps/", true)]
    [InlineData("k8s restore -n shop --rev=GOOD", true)]
    public async Task A_plan_takes_requests_for_each_page_and_not_for_each_key(string line, bool areDeleted)
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        var kv = cluster.Client.Kv;
        Task PutAllAsync(string rest) => ForEachAsync(number => kv.PutAsync(
            $"/registry/configmaps/shop/m{number}",
            RunningConsole.Stored($"{{apiVersion: v1, kind: ConfigMap, metadata: {{name: m{number}, namespace: shop, uid: u{number}, ownerReferences: [{{apiVersion: v1, kind: Node, name: n{number}, uid: o}}], {rest}}}}}")));
        await kv.PutAsync("/registry/namespaces/shop", RunningConsole.Stored("{apiVersion: v1, kind: Namespace, metadata: {name: shop}}"));
        await PutAllAsync("labels: {a: good}");
        var good = (await kv.GetAsync("x")).Header.Revision;
        await PutAllAsync(areDeleted ? "deletionTimestamp: '2026-01-01T00:00:00Z'" : "labels: {a: bad}");
        await (areDeleted ? ForEachAsync(number => kv.DeleteAsync($"/registry/configmaps/shop/m{number}")) : Task.CompletedTask);

        var before = await RequestsAsync(cluster);
        var result = await RunAsync(cluster, line.Replace("GOOD", $"{good}", StringComparison.Ordinal));
        Assert.Matches($"\n{Keys} (keys|objects) can be re", result.Output);
        Assert.InRange(await RequestsAsync(cluster) - before, 1, Keys / 15);
    }

    [Fact]
    public async Task Values_that_exceed_a_page_together_are_read_in_smaller_ones()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        foreach (var (letter, number) in "ab".SelectMany(letter => Enumerable.Range(0, 20).Select(number => (letter, number))))
        {
            await cluster.Client.Kv.PutAsync($"/{number}", $"\0{new string(letter, 1 << 20)}");
        }

        var result = await RunAsync(cluster, "revert --prefix / --rev=21 --yes");
        Assert.Equal((0, ""), (result.Code, result.Error));
        Assert.Equal(Enumerable.Repeat((byte)'a', 20), (await cluster.Client.Kv.GetAsync("/", new() { IsPrefix = true })).Kvs.Select(pair => pair.Value[1]));
    }

    [Theory]
    [InlineData("revert --prefix /app/ --rev=1001 --yes", "250 of 1000 keys")]
    [InlineData("undelete --prefix /app/ --yes", "250 keys")]
    [InlineData("undelete --prefix /app/ --yes --from=BACKUP --to-time=TIME", "250 keys")]
    public async Task A_write_that_is_refused_midway_says_how_far_it_came_and_its_advice_works(string line, string count)
    {
        using var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(directory.File("limits"), "");
        await using var cluster = await EtcdTestCluster.StartAsync(new EtcdTestClusterOptions { Flags = [$"--key-limits={directory.File("limits")}"] });
        var kv = cluster.Client.Kv;
        async Task<long> CountAsync() => (await kv.GetAsync("/app/", new() { IsPrefix = true })).Count;
        async Task LimitAsync(int keys)
        {
            await File.WriteAllTextAsync(directory.File("limits"), $"/app/ {keys}");
            await Eventually.EqualAsync(keys, async () => (int)await SumAsync(cluster, "netcd_key_limit{"));
        }

        await ForEachAsync(number => kv.PutAsync($"/app/{number}", "v"));
        if (line.Contains("BACKUP", StringComparison.Ordinal))
        {
            Assert.Equal(0, (await RunAsync(cluster, $"backup run --once --to={directory.File("backup")}")).Code);
            line = line.Replace("BACKUP", directory.File("backup"), StringComparison.Ordinal).Replace("TIME", $"{DateTime.UtcNow:O}", StringComparison.Ordinal);
        }

        await kv.DeleteAsync("/app/", new DeleteOptions { IsPrefix = true });
        await LimitAsync(250);

        var stopped = await RunAsync(cluster, line);
        Assert.Contains($"Stopped early. {count} were written.\n", stopped.Error, StringComparison.Ordinal);
        Assert.Equal((1, 250), (stopped.Code, await CountAsync()));
        var (rest, undo) = (CommandsOf(stopped.Error)[0], CommandsOf(stopped.Error)[1]);

        // A time may be relative, so the command names the revision.
        Assert.Equal(line != "undelete --prefix /app/ --yes", rest.Contains(" --rev=1001 ", StringComparison.Ordinal));
        Assert.Equal((0, 0), ((await PasteAsync(CommandsOf((await PasteAsync(undo)).Output)[0])).Code, await CountAsync()));
        await LimitAsync(Keys);
        Assert.Equal((0, Keys), ((await PasteAsync(rest)).Code, await CountAsync()));
    }

    [Fact]
    public async Task Objects_that_came_back_before_the_stop_are_listed_for_kubectl()
    {
        using var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(directory.File("limits"), "/registry/ 2");
        await using var cluster = await EtcdTestCluster.StartAsync(new EtcdTestClusterOptions { Flags = [$"--key-limits={directory.File("limits")}"] });
        foreach (var name in "abc")
        {
            await cluster.Client.Kv.PutAsync($"/registry/minions/{name}", RunningConsole.Stored($"{{apiVersion: v1, kind: Node, metadata: {{name: {name}, uid: {name}}}}}"));
            await cluster.Client.Kv.DeleteAsync($"/registry/minions/{name}");
        }

        var stopped = await RunAsync(cluster, "undelete --prefix /registry/ --yes");
        Assert.Matches("(?s)2 of 3 keys were written.*delete them with kubectl", stopped.Error);
        Assert.StartsWith("+ /registry/minions/a\n+ /registry/minions/b\nrevision", (await PasteAsync(CommandsOf(stopped.Error)[^1])).Output, StringComparison.Ordinal);
    }

    private static async Task ForEachAsync(Func<int, Task> action)
    {
        foreach (var numbers in Enumerable.Range(0, Keys).Chunk(50))
        {
            await Task.WhenAll(numbers.Select(action));
        }
    }

    private static Task<double> RequestsAsync(EtcdTestCluster cluster) => SumAsync(cluster, "grpc_server_started_total{");

    private static async Task<double> SumAsync(EtcdTestCluster cluster, string metric)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        return (await http.GetStringAsync(new Uri(new Uri(cluster.Endpoints[0]), "/metrics"))).Split('\n')
            .Where(line => line.StartsWith(metric, StringComparison.Ordinal)).Sum(line => double.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture));
    }

    private static string[] CommandsOf(string text) => [.. text.Split('\n').Where(line => line.StartsWith("  etcdctl ", StringComparison.Ordinal))];

    private static Task<(int Code, string Output, string Error)> PasteAsync(string line) =>
        CtlProcess.RunAsync("", [.. line.Trim().Split(' ')[1..], "--command-timeout=60s"]);

    private static Task<(int Code, string Output, string Error)> RunAsync(EtcdTestCluster cluster, string line) =>
        PasteAsync($"etcdctl {line} --endpoints={cluster.Endpoints[0]}");
}
