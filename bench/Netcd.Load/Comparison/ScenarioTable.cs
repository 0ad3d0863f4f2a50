using Netcd.Load.Echo;

namespace Netcd.Load.Comparison;

/// <summary>The rows of the comparison, at the size that <c>--scale</c> selects.</summary>
internal sealed class ScenarioTable(LoadOptions options)
{
    private readonly double _scale = options.Positive("scale", 100) / 100.0;

    // A page takes Go etcd 400 times as long, but netcd's CPU time for only 200 of them is mostly noise.
    private readonly int _pages = options.Has("no-go") ? 10_000 : 200;

    public Scenario[] All() => [.. Basic(), ApiServer(), .. Special()];

    private static (string Workload, string[] Options) Fill(params string[] more) =>
        ("fill", ["--conns=1", "--clients=4", .. more]);

    private static Scenario OnMember(string name, MemberRole role, string workload, string total) =>
        new($"{name}, 1000 clients", [("put", ["--conns=1", "--clients=1", "--total=1"])], workload, total,
            "--key=00000000") { Target = role };

    private Scenario[] Basic()
    {
        string[] oneClient = ["--conns=1", "--clients=1"];
        var listed = Fill("--total=200", "--txn-ops=50", "--val-size=1024", "--prefix=l/", "--key-size=32");
        return
        [
            new("put 256 B, 1000 clients", [], "put", Total(100_000)) { Bare = EchoKind.ManyPuts },
            new("put 256 B, 1 client", [], "put", [.. oneClient, Total(5_000)]) { Bare = EchoKind.OnePut },
            new("range 1 key linearizable, 1000 clients", [("put", [.. oneClient, "--total=1"])], "range",
                Total(200_000), "--key=00000000") { Bare = EchoKind.ManyRanges },
            new("range 1 key linearizable, 1 client", [("put", [.. oneClient, "--total=1"])], "range",
                [.. oneClient, Total(10_000), "--key=00000000"]),
            new("txn compare+put 256 B, 1000 clients", [], "txn-put", Total(100_000)) { Bare = EchoKind.ManyPuts },
            new("list 10k keys of 1 KB, 5 clients", [listed],
                "list", "--prefix=l/", "--conns=5", "--clients=5", Total(1_000)) { Bare = EchoKind.List },
            new("names of 10k keys of 1 KB, 5 clients", [listed],
                "list", "--prefix=l/", "--keys-only", "--conns=5", "--clients=5", Total(1_000)),
            new("page of 500 out of 500k keys",
                [Fill(Total(5_000), "--key-space-size=500000", "--key-size=64", "--prefix=/registry/pods/")],
                "list", "--prefix=/registry/", "--limit=500", "--conns=1", "--clients=1", Total(_pages)),
            new("watch fan-out, 10k watchers, 1 KB events", [], "watch", "--puts=50", "--put-rate=10")
            {
                Bare = EchoKind.Events,
            },
            new("restart with 500k keys",
                [Fill(Total(5_000), "--key-space-size=500000", "--key-size=64", "--prefix=/registry/pods/")],
                "restart"),
            new("memory with 1M keys",
                [Fill(Total(10_000), "--key-space-size=1000000", "--key-size=64", "--prefix=/registry/pods/")],
                "memory"),
        ];
    }

    private Scenario ApiServer()
    {
        var nodes = options.Positive("nodes", Scaled(1000));
        return new($"Kubernetes, {nodes} nodes", [], "kubernetes", $"--nodes={nodes}")
        {
            NeedsTls = true,
            Bare = EchoKind.Kubernetes with { Rate = Math.Max(1, EchoKind.Kubernetes.Rate * nodes / 1000) },
            HasKubeadmFlags = true,
        };
    }

    private Scenario[] Special()
    {
        var megabytes = options.Positive("megabytes", Scaled(100));
        return
        [
            new($"{Scaled(2_000)} mutual TLS handshakes", [], "handshake", Total(2_000))
            {
                NeedsTls = true,
                Bare = EchoKind.Handshake,
            },
            new($"{Scaled(200)} TLS connections of Go's etcdctl", [], "etcdctl", Total(200),
                $"--etcdctl={Path.Combine(Path.GetDirectoryName(options.Required("go")) ?? "", "etcdctl")}")
            {
                NeedsTls = true,
            },
            new($"{Scaled(50_000)} keep-alives in one stream", [], "keep-alive", Total(50_000)),
            new($"compaction of {Scaled(3_000) * 100} changes",
                [Fill(Total(3_000), "--txn-ops=100", $"--key-space-size={Scaled(10_000)}", "--key-size=64")],
                "compact"),

            // Twenty transactions write a megabyte. Keys of this size fill the database's pages well.
            new($"defragmentation of {megabytes} MB",
                [Fill($"--total={megabytes * 20}", "--txn-ops=25", "--val-size=1900", "--key-size=64",
                    $"--key-space-size={int.MaxValue}")],
                "defragment"),
            OnMember("put on the leader", MemberRole.Leader, "put", Total(100_000)),
            OnMember("range on the leader", MemberRole.Leader, "range", Total(200_000)),
            OnMember("range on a follower", MemberRole.Follower, "range", Total(200_000)),
            new($"{Scaled(2_000)} idle TLS connections with a watch", [], "idle-watch", $"--conns={Scaled(2_000)}")
            {
                NeedsTls = true,
            },
        ];
    }

    private int Scaled(int count) => Math.Max(1, (int)(count * _scale));

    private string Total(int requests) => $"--total={Scaled(requests)}";
}
