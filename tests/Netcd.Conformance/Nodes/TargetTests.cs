using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Nodes;

/// <summary>On a machine with two clusters, a command changes the one that was meant, or none.</summary>
public sealed class TargetTests
{
    private const string Events = "/etc/etcd-events.env";

    [Theory]
    [InlineData($"etcdctl del --node {Events} /registry/b")]
    [InlineData($"etcdctl --node {Events} del /registry/b")]
    [InlineData($"etcdctl --node del {Events} /registry/b")]
    [InlineData($"cp {Events} second; etcdctl del --node second /registry/b")]
    public async Task A_file_after_a_bare_flag_is_refused_with_the_right_command(string line)
    {
        await using var host = await TwoClustersAsync();

        var refused = await host.RunAsync(line);

        Assert.Equal((128, "/registry/a /registry/b", "/registry/a /registry/b"), (refused.ExitCode, await KeysAsync(host, 2379), await KeysAsync(host, 2383)));
        await host.OkAsync(CommandsIn(refused).Single());
        Assert.Equal(("/registry/a /registry/b", "/registry/a"), (await KeysAsync(host, 2379), await KeysAsync(host, 2383)));
    }

    [Fact]
    public async Task A_misspelled_file_is_refused_too_and_the_refusal_has_no_password()
    {
        await using var host = await TwoClustersAsync();

        var misspelled = await host.RunAsync("etcdctl del --user root:secret --password=secret --node /etc/etcd-event.env /registry/b");
        var added = await host.RunAsync("etcdctl user add --node false bob:secret");

        Assert.Equal("etcdctl del --user=root --node=/etc/etcd-event.env /registry/b", CommandsIn(misspelled).Single());
        Assert.Equal("etcdctl user add --node=false bob", CommandsIn(added).Single());
        Assert.Equal("OK\nOK\n", await host.OkAsync($"etcdctl put --node=true {Events} 1; mkfifo pipe; etcdctl put --node pipe 1"));
    }

    [Theory]
    [InlineData("set -a; . /etc/etcd.env; ETCDCTL_ENDPOINTS=127.0.0.1:2379; ", "")]
    [InlineData("", "--endpoints=127.0.0.1:2379")]
    public async Task Endpoints_of_another_cluster_than_that_of_the_named_member_are_refused(string variables, string flag)
    {
        await using var host = await TwoClustersAsync();

        var refused = await host.RunAsync($"{variables}etcdctl --node={Events} {flag} del /registry/b");

        Assert.Equal((1, "/registry/a /registry/b", "/registry/a /registry/b"), (refused.ExitCode, await KeysAsync(host, 2379), await KeysAsync(host, 2383)));
        await host.OkAsync(variables + CommandsIn(refused).First());
        Assert.Equal(("/registry/a /registry/b", "/registry/a"), (await KeysAsync(host, 2379), await KeysAsync(host, 2383)));
        await host.OkAsync(variables + CommandsIn(refused).Last());
        Assert.Equal("/registry/a", await KeysAsync(host, 2379));
    }

    [Fact]
    public async Task Without_the_files_of_the_named_member_its_ports_decide()
    {
        await using var host = await TwoClustersAsync();
        await host.OkAsync($"sed -i s#/var/lib/#/elsewhere/# {Events}");

        Assert.Equal(1, (await host.RunAsync($"ETCDCTL_ENDPOINTS=127.0.0.1:2379 etcdctl --node={Events} del /registry/b")).ExitCode);
        Assert.Equal("1\n", await host.OkAsync($"ETCDCTL_ENDPOINTS=localhost:2383 etcdctl --node={Events} del /registry/b"));
        Assert.Equal("/registry/b\nold\n", await host.OkAsync($"etcdctl --node={Events} --endpoints=127.0.0.1:2379 get /registry/b"));
    }

    [Fact]
    public async Task A_change_with_endpoints_of_two_clusters_is_refused_and_a_read_is_not()
    {
        await using var host = await TwoClustersAsync();
        const string Both = "etcdctl --endpoints=127.0.0.1:2379,127.0.0.1:2383";

        foreach (var line in new[] { "put /registry/c new", "compaction 2", "member add m2 --peer-urls=http://127.0.0.1:1 --learner --promote --yes", "revert /registry/b --rev=2" })
        {
            Assert.StartsWith("Error: the endpoints belong to different clusters.", (await host.RunAsync($"{Both} {line}")).Error, StringComparison.Ordinal);
        }

        await host.OkAsync($"{Both} endpoint status; {Both} get /registry/a; {Both} defrag");
        await host.OkAsync(CommandsIn(await host.RunAsync($"{Both} del /registry/b")).Last());
        Assert.Equal(("/registry/a /registry/b", "/registry/a"), (await KeysAsync(host, 2379), await KeysAsync(host, 2383)));
    }

    [Fact]
    public async Task An_endpoint_that_is_down_or_hangs_does_not_keep_a_change_from_the_other()
    {
        await using var host = await TwoClustersAsync();

        await host.OkAsync("kill -STOP $(cat etcd-events.pid); etcdctl --endpoints=127.0.0.1:1,127.0.0.1:2383,127.0.0.1:2379 --command-timeout=2s del /registry/b");

        await host.OkAsync("kill -CONT $(cat etcd-events.pid)");
        Assert.Equal(("/registry/a", "/registry/a /registry/b"), (await KeysAsync(host, 2379), await KeysAsync(host, 2383)));
    }

    [Fact]
    public async Task A_defragmentation_with_an_ID_reaches_no_other_cluster_whether_that_answers_or_not()
    {
        await using var host = await TwoClustersAsync();

        var result = await host.RunAsync($"""
            kill -STOP $(cat etcd-events.pid); export ETCDCTL_COMMAND_TIMEOUT=2s
            etcdctl --endpoints=127.0.0.1:2379,127.0.0.1:2383 --expect-cluster={await IdAsync(host)} defrag
            """);

        Assert.Contains("127.0.0.1:2383 does not tell its cluster", result.Error, StringComparison.Ordinal);
        Assert.Equal((1, ""), (result.ExitCode, result.Output));
        await host.OkAsync("kill -CONT $(cat etcd-events.pid)");
        Assert.DoesNotContain(
            "2383", await host.OkAsync($"etcdctl --endpoints=127.0.0.1:2379,127.0.0.1:2383 --expect-cluster={await IdAsync(host)} defrag"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_a_report_on_each_endpoint_takes_a_variable_with_both_clusters()
    {
        await using var host = await TwoClustersAsync();
        const string Both = $"ETCDCTL_ENDPOINTS=127.0.0.1:2379,127.0.0.1:2383 etcdctl --node={Events}";

        Assert.StartsWith("Error: ETCDCTL_ENDPOINTS names 127.0.0.1:2379", (await host.RunAsync($"{Both} get a")).Error, StringComparison.Ordinal);
        Assert.Contains("2379", await host.OkAsync($"{Both} endpoint status"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_change_with_a_bare_flag_refuses_a_variable_of_the_second_cluster()
    {
        await using var host = await TwoClustersAsync();
        const string Variable = "export ETCDCTL_ENDPOINTS=127.0.0.1:2383; ";

        var refused = await host.RunAsync($"{Variable}etcdctl --node get a; etcdctl --node del /registry/b");

        await host.OkAsync(Variable + CommandsIn(refused).First());
        Assert.Equal(("/registry/a", "/registry/a /registry/b"), (await KeysAsync(host, 2379), await KeysAsync(host, 2383)));
    }

    [Fact]
    public async Task A_recovery_refuses_a_variable_of_another_cluster_also_without_the_files()
    {
        await using var host = await TwoClustersAsync();

        var refused = await host.RunAsync($"ETCDCTL_ENDPOINTS=127.0.0.1:2379 etcdctl --node={Events} recover --data-dir=");

        Assert.StartsWith("Error: ETCDCTL_ENDPOINTS names 127.0.0.1:2379", refused.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_printed_revert_changes_only_the_cluster_whose_difference_was_shown()
    {
        await using var host = await TwoClustersAsync();
        const string There = "ETCDCTL_ENDPOINTS=127.0.0.1:2383";
        await host.OkAsync($"etcdctl put /registry/a new; {There} etcdctl put /registry/a new");
        var revert = (await host.OkAsync($"{There} etcdctl revert /registry/a --rev=3")).TrimEnd().Split('\n')[^1];

        foreach (var elsewhere in new[] { "", "ETCDCTL_ENDPOINTS=127.0.0.1:1" })
        {
            Assert.StartsWith("Error: this command is for cluster ", (await host.RunAsync($"{elsewhere} {revert}")).Error, StringComparison.Ordinal);
        }

        Assert.Equal("new\n", await host.OkAsync("etcdctl get /registry/a --print-value-only"));
        Assert.Equal("old\n", await host.OkAsync($"export {There}; {revert} > /dev/null; etcdctl get /registry/a --print-value-only"));
    }

    [Theory]
    [InlineData("etcdutl defrag --data-dir=/var/lib/etcd-events --expect-cluster=ID")]
    [InlineData("etcdutl defrag --data-dir=/var/lib/etcd --expect-cluster=ID --expect-member=1")]
    [InlineData("etcdutl recover --data-dir=/var/lib/etcd-events --undo --yes --expect-cluster=ID")]
    [InlineData("etcdctl recover --endpoints=127.0.0.1:2383 --yes --expect-cluster=ID")]
    public async Task A_command_with_an_ID_refuses_another_cluster_or_member(string line)
    {
        await using var host = await TwoClustersAsync();
        var id = await IdAsync(host);

        var refused = await host.RunAsync(line.Replace("=ID", $"={id}", StringComparison.Ordinal));

        Assert.Equal(1, refused.ExitCode);
        Assert.Matches($"this command is for (.* of )?cluster {id}", refused.Error);
    }

    private static async Task<string> IdAsync(NodeHost host) =>
        (await host.OkAsync("etcdctl member list -w json --hex | grep -Po '(?<=cluster_id\":\")\\w+'")).Trim();

    private static IEnumerable<string> CommandsIn(ProcessResult refused) =>
        refused.Error.Split('\n').Where(static line => line.StartsWith("  ", StringComparison.Ordinal)).Select(static line => line[2..]);

    private static async Task<string> KeysAsync(NodeHost host, int port) =>
        (await host.OkAsync($"echo $(etcdctl --endpoints=127.0.0.1:{port} get --prefix --keys-only /registry/)")).TrimEnd();

    private static Task<NodeHost> TwoClustersAsync() => NodeHost.CreateAsync(static async host =>
    {
        foreach (var (name, port) in new[] { ("etcd", 2379), ("etcd-events", 2383) })
        {
            await host.WriteAsync($"/etc/{name}.env", $"""
                ETCD_NAME={name}
                ETCD_DATA_DIR=/var/lib/{name}
                ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:{port}
                ETCD_ADVERTISE_CLIENT_URLS=http://127.0.0.1:{port}
                ETCD_LISTEN_PEER_URLS=http://127.0.0.1:{port + 1}
                ETCD_INITIAL_ADVERTISE_PEER_URLS=http://127.0.0.1:{port + 1}
                ETCD_INITIAL_CLUSTER={name}=http://127.0.0.1:{port + 1}
                """);
            await host.OkAsync($"(set -a; . /etc/{name}.env; exec etcd) > {name}.log 2>&1 & echo $! > {name}.pid");
            await host.UntilAsync($"export ETCDCTL_ENDPOINTS=127.0.0.1:{port}; etcdctl put /registry/a old && etcdctl put /registry/b old");
        }
    });
}
