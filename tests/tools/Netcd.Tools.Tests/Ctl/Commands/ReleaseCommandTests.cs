using System.Text.RegularExpressions;
using Netcd.Client;
using Netcd.Ctl.Tests.Support;
using Netcd.Testing;
using Netcd.TestKit;

namespace Netcd.Ctl.Tests.Commands;

/// <summary>The flags of etcdctl 3.7 and the texts of later releases, with a member in process.</summary>
public sealed class ReleaseCommandTests : IAsyncLifetime
{
    private EtcdTestCluster _cluster = null!; // InitializeAsync sets it.

    public async Task InitializeAsync() => _cluster = await EtcdTestCluster.StartAsync(
        new EtcdTestClusterOptions { Flags = ["--bcrypt-cost=4", "--max-cluster-version=3.6"] });

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task A_streamed_get_prints_the_same_as_a_plain_one()
    {
        for (var number = 0; number < 40; number++)
        {
            await _cluster.Client.Kv.PutAsync($"k{number * 7 % 40:d2}", $"v{number % 9}");
        }

        string[] flags =
        [
            "-w=simple", "-w=json", "-w=fields", "-w=protobuf", "-w=yaml", "--hex", "--keys-only", "--print-value-only",
            "--limit=25 -w=json", "--rev=30", "--count-only -w=fields", "--consistency=s", "--order=ASCEND",
            "--sort-by=MODIFY", "--sort-by=VALUE --limit=12",
        ];
        foreach (var flag in flags)
        {
            var plain = await RunAsync("", $"get k --prefix {flag}");
            Assert.Equal((0, ""), (plain.Code, plain.Error));
            Assert.Equal(plain, await RunAsync("", $"get k --prefix --stream {flag}"));
        }

        Assert.Equal(
            (1, "", "Error: rpc error: code = Unimplemented desc = RangeStream does not support custom sort orders\n"),
            await RunAsync("", "get k --prefix --stream --order=DESCEND"));
        Assert.Equal(
            (1, "", "Error: context deadline exceeded\n"),
            await CtlProcess.RunAsync("", "get", "k", "--stream", "--endpoints=" + _cluster.Endpoints[0], "--command-timeout=0s"));

        // The library's stream removes a namespace from the keys of every chunk.
        var chunks = await _cluster.Client.InNamespace("k").Kv.GetStreamAsync("", new GetOptions { IsPrefix = true }).ToListAsync();
        Assert.True(chunks.Count > 1);
        Assert.Equal(
            Enumerable.Range(0, 40).Select(number => $"{number:d2}"),
            chunks.SelectMany(chunk => chunk.Kvs).Select(pair => pair.Key.ToStringUtf8()));
    }

    [Fact]
    public async Task A_token_replaces_the_login()
    {
        await RunAsync("", "user add root:secret");
        await RunAsync("", "auth enable");
        var token = (await _cluster.Client.Auth.AuthenticateAsync("root", "secret")).Token;
        Assert.Equal((0, "OK\n", ""), await RunAsync("", $"put a b --auth-jwt-token={token} --user=nobody"));
        Assert.Equal((0, "a\nb\n", ""), await RunAsync("", $"get a --stream --auth-jwt-token={token}"));
        Assert.DoesNotContain(token, (await RunAsync("3.7", $"get a --debug --auth-jwt-token={token}")).Error, StringComparison.Ordinal);
        Assert.EndsWith("Error: etcdserver: invalid auth token\n", (await RunAsync("", "get a --auth-jwt-token=x.1")).Error, StringComparison.Ordinal);
        Assert.EndsWith("not printable ASCII\n", (await RunAsync("", "get a --auth-jwt-token=x\ny")).Error, StringComparison.Ordinal);

        // The token is only for the source of a mirror.
        var mirror = await RunAsync("", $"make-mirror --prefix=a --dest-prefix=b --auth-jwt-token={token} {_cluster.Endpoints[0]}");
        Assert.EndsWith("Error: etcdserver: user name is empty\n", mirror.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Messages_are_those_of_the_selected_release()
    {
        using var directory = new TemporaryDirectory();
        await RunAsync("", "role add root");
        await RunAsync("", "put a b");
        await Eventually.EqualAsync("3.6.0", async () => (await _cluster.Client.Maintenance.StatusAsync()).StorageVersion);
        (string Release, string Line, string Pattern)[] cases =
        [
            ("", "role get root", @"<open ended> \(prefix \)\n"),
            ("3.6", "role get root", @"KV Read:\n\t\[, <open ended>\nKV Write:\n\t\[, <open ended>\n"),
            ("", "defrag", @"member\[.*\]\n"),
            ("3.6", "defrag", @"member\[.*\]\. took [\d.]+.?s\n"),
            ("", $"snapshot save {directory.File("db")}", "Snapshot saved at .*\n{.*"),
            ("3.7", $"snapshot save {directory.File("db")}", "Snapshot saved at .*\nServer version 3.6.0\n"),
            ("", "lease grant 100 --hex -w=fields", "\"ClusterID\" : \\d+\n"),
            ("3.6", "lease grant 100 --hex -w=fields", "\"ID\" : [0-9a-f]{16}\n"),
            ("3.6", "get a --min-mod-rev=3 --max-mod-rev=2", @"Error: getMinModRev\(=3\) > getMaxModRev\(=2\)\n"),
            ("3.6", "get a --max-mod-rev=-1", "a\nb\n"),
            ("3.6", "frob", @"\AError: unknown command[^E]*\z"),
            ("3.6", "member add m --learner --peer-urls=http://127.0.0.1:1", " added as learner to cluster "),
            ("3.6", "member list --hex -w=json", "\"name\":\"\",.*\"clientURLs\":null}"),
            ("3.7", "member list --hex -w=json", "\"isLearner\":true}"),
        ];
        foreach (var (release, line, pattern) in cases)
        {
            var (_, output, error) = await RunAsync(release, line);
            Assert.True(Regex.IsMatch(output + error, pattern, RegexOptions.None, TimeSpan.FromMinutes(1)), $"{release} {line}: {output}{error}");
        }
    }

    private Task<(int Code, string Output, string Error)> RunAsync(string release, string line) =>
        CtlProcess.RunAsync(release, [.. line.Split(' '), $"--endpoints={_cluster.Endpoints[0]}", "--command-timeout=60s"]);
}
