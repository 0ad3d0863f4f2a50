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

    private static IEnumerable<string> CommandsIn(ProcessResult refused) =>
        refused.Error.Split('\n').Where(static line => line.StartsWith("  ", StringComparison.Ordinal)).Select(static line => line[2..]);

    private static async Task<string> KeysAsync(NodeHost host, int port) =>
        (await host.OkAsync($"echo $(etcdctl --endpoints=127.0.0.1:{port} get --prefix --keys-only /registry/)")).TrimEnd();

    private static async Task<NodeHost> TwoClustersAsync()
    {
        var host = await NodeHost.CreateAsync();
        try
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

            return host;
        }
        catch
        {
            await host.DisposeAsync();
            throw;
        }
    }
}
