using Netcd.Conformance.Docs;

namespace Netcd.Conformance.Bootstrap;

/// <summary>The warning about data that contradicts --initial-cluster, with real flags and restored backups.</summary>
public sealed class SeparateClusterTests
{
    // "warnings" runs member a until it has started, and counts the warnings.
    private const string Functions = """
        cd /tmp
        two=--initial-cluster=a=http://localhost:2380,b=http://localhost:2382
        start() { : > log; etcd --name=a "$@" 2> log & }
        logged() { until grep -q "$1" log; do kill -0 $! || return; sleep 0.05; done; }
        stop() { kill $!; wait $!; } 2> /dev/null
        warnings() { start "$@"; logged 'now serving'; stop; grep -c '"warn".*ignored --initial-cluster.*"remedy"' log; }
        restore() { rm -r a.etcd; etcdutl snapshot restore backup --data-dir=a.etcd "$@" &> log || cat log; }
        """;

    [Fact]
    public async Task A_member_warns_only_if_it_was_started_or_restored_without_the_others()
    {
        await using var session = ShellSession.Start();
        async Task<string> RunAsync(string text) =>
            string.Join(' ', await session.RunAsync(new ShellCommand(1, text, []))).Trim();

        await RunAsync($"{Functions}\nstart; logged 'ready to serve'; etcdctl snapshot save backup; stop");
        Assert.Equal("1", await RunAsync("warnings $two"));
        Assert.Equal("1", await RunAsync("warnings $two --initial-cluster-state=existing"));
        Assert.Equal("0", await RunAsync("warnings"));
        Assert.Equal("0", await RunAsync("warnings --discovery-srv=cluster.example"));
        Assert.Equal("0 0 0", await RunAsync("mv a.etcd old; warnings $two; warnings $two; warnings"));
        Assert.Equal("0", await RunAsync("restore --name=a $two --initial-cluster-token=other; warnings $two"));
        Assert.Equal("0", await RunAsync("restore; warnings --initial-cluster=a=http://localhost:2380"));
        Assert.Equal("1", await RunAsync("restore; warnings $two"));
    }
}
