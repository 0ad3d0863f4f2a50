using System.Text.RegularExpressions;
using Netcd.TestKit;

namespace Netcd.Conformance.Docs;

/// <summary>Runs each example in the help of netcd's own commands as it is printed, on three members with mutual TLS.</summary>
[StartsEarly]
public sealed partial class HelpExampleTests : IAsyncLifetime
{
    // The members have the data of a small Kubernetes cluster, and /var/lib/etcd is the data directory of m1.
    private const string StartCluster = """
        rm -r cluster && etcdutl init --members=m1=127.0.0.1,m2=127.0.0.2,m3=127.0.0.3 --out=cluster > /dev/null
        gunzip < netcd/tests/fixtures/kube-registry.snap.gz > snapshot.db
        for n in 1 2 3; do
          etcdutl snapshot restore snapshot.db --data-dir=cluster/data/m$n --name=m$n --initial-advertise-peer-urls=https://127.0.0.$n:2380 \
            --initial-cluster=m1=https://127.0.0.1:2380,m2=https://127.0.0.2:2380,m3=https://127.0.0.3:2380 2> /dev/null
          etcd --config-file=cluster/m$n/etcd.yaml > m$n.log 2>&1 &
          pids[n]=$!
        done
        mount -t tmpfs tmpfs /var/lib && ln -s /tmp/cluster/data/m1 /var/lib/etcd
        . cluster/admin/env
        export EDITOR='sed -i s/80/443/'
        stop() { for n; do kill ${pids[n]}; wait ${pids[n]}; done; }
        must() { until etcdctl "$@" > /dev/null 2>&1; do sleep 0.2; done; }
        must endpoint health; must put /app/config port=80; must put /app/old 1; must del /app/old
        must put /registry/configmaps/default/owned '{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "owned",
          "namespace": "default", "ownerReferences": [{"apiVersion": "v1", "kind": "Pod", "name": "gone", "uid": "1"}]}}'
        ETCDCTL_ENDPOINTS=https://127.0.0.1:2379 etcdctl get x > /dev/null
        ETCDCTL_ENDPOINTS=https://127.0.0.1:2379 must snapshot save snapshot.db
        """;

    private const string Verdict = @"(?sm)^(HEALTHY|WARNING|CRITICAL): .*(^  m[123] \(.*){3}";

    // What the examples print for the data of the fixture.
    private static readonly (string Command, string[] Outputs)[] Shared =
    [
        ("du", ["clusterroles/", "prefix: /registry"]),
        ("history", ["created"]),
        ("diff", ["fluentd-x7k2p"]),
        ("k8s tour", ["38 Pending"]),
        ("k8s get", ["(?s)fluentd-x7k2p.*kibana"]),
        ("k8s ls", ["/registry/configmaps/"]),
        ("k8s tree", ["ConfigMap.*owned"]),
        ("k8s top", ["WRITES"]),
        ("k8s diff", ["Running"]),
        ("k8s check", ["(?i)no problem"]),
        ("k8s audit-secrets", ["db-password"]),
        ("k8s helm", ["REVISION .* CHART"]),
        ("k8s export", ["kind: Namespace"]),
        ("k8s decode", [@"\A\s*\z"]),
        ("k8s encode", [@"\A\s*\z"]),
    ];

    private readonly Dictionary<string, Queue<string>> _examples = new(StringComparer.Ordinal);
    private readonly List<string> _failures = [];
    private ShellSession? _session;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await (_session?.DisposeAsync() ?? ValueTask.CompletedTask);

    [Fact]
    public async Task Every_own_command_has_a_description_and_examples_that_work()
    {
        _session = ShellSession.Start();
        await ShellAsync("cd /tmp");
        await ReadHelpAsync("etcdctl", @"\nDESCRIPTION:\n\t\w");
        await ReadHelpAsync("etcdutl", @"\A.+\n\n(?!Usage:)\w");

        await ExpectAsync("etcdutl init", "cluster");
        await ExpectAsync("etcdutl certs renew", "Renewed");
        await ExpectAsync("etcdutl certs add-client", "for the user apiserver");
        await ExpectAsync("etcdutl certs add-member", "etcdctl member add m4");
        await ExpectAsync("etcdutl certs remove-member", "m4 gets no more certificates");

        await ShellAsync(StartCluster);
        await TryRunningClusterAsync();
        foreach (var tool in new[] { "etcdctl", "etcdutl" })
        {
            await ServeAsync($"{tool} console", "grep -q http://127.0.0.1:2390 served.log");
            foreach (var (command, outputs) in Shared)
            {
                await ExpectAsync($"{tool} {command}", outputs);
            }

            Assert.Contains("name: default", await ShellAsync("etcdutl k8s decode < object.bin; rm object.*"), StringComparison.Ordinal);
        }

        await TryLostQuorumAsync();
        await TryNodeAsync();
        Assert.True(_failures.Count == 0, string.Join('\n', _failures));
        Assert.Empty(_examples.Values.SelectMany(lines => lines));
    }

    private async Task TryRunningClusterAsync()
    {
        await ExpectAsync("etcdutl certs rotate-ca", "--yes");
        await ExpectAsync("etcdctl edit", "OK|revision");
        await ExpectAsync("etcdctl backup run", "revision");
        await ServeAsync(
            "etcdctl backup run",
            "must put /app/later 1; etcdutl get /app/later --from=backups 2> /dev/null | grep -q later");
        await ExpectAsync("etcdctl backup list", "(?i)revision");
        await ExpectAsync("etcdctl backup verify", "hash");
        await ExpectAsync("etcdutl get", "port=443");
        await ExpectAsync("etcdutl restore", "restored");
        await ShellAsync("must del /app/later; must del /registry/secrets/logging/db-password");
        await ExpectAsync("etcdctl undelete", "(?s)/app/old.*Nothing was written", "(?s)/app/later.*Nothing was written");
        await ExpectAsync("etcdctl revert", @"(?s)\+ port=80.*Nothing was written", "(?s)restore /app/later.*Nothing was written");
        await ExpectAsync("etcdctl k8s restore", "(?s)db-password.*Nothing was written");
        await ShellAsync("etcdctl k8s restore -n logging --from=backups --yes");

        // On a busy machine, doctor rightly warns of slow members, and may miss their metrics.
        await ExpectAsync("etcdctl doctor", Verdict, Verdict);
        await ExpectAsync("etcdctl clients", "WRITES/S");
        await ExpectAsync("etcdctl reclaim", "--yes", "Erase the old values");
        await ExpectAsync("etcdutl check db", "pages");
    }

    private async Task TryLostQuorumAsync()
    {
        await ShellAsync("stop 3; must put /app/config port=443");
        await ExpectAsync("etcdctl member replace", "(?s)learner.*--yes");
        await ShellAsync("stop 2; until etcdctl doctor | grep -q 'etcdctl recover'; do sleep 0.2; done");
        await ExpectAsync("etcdctl recover", "(?s)etcdutl recover.*--yes");
        await ShellAsync("stop 1");
        await ExpectAsync("etcdutl recover", "--survivor=", "--yes");
        await ExpectAsync("etcdutl doctor", "takeover-yes");
        await ExpectAsync("etcdutl salvage", "(?s)Result: exact.*etcdutl restore");
        await ExpectAsync("etcdutl db dump", "m3");
        await ExpectAsync("etcdutl wal dump", "port=443");
    }

    // A member with the default settings has the cluster ID of the examples.
    private async Task TryNodeAsync()
    {
        await ShellAsync("""
            rm -r /var/lib/etcd restored; mount -t tmpfs tmpfs /run; mkdir -p /run/systemd/system stand-ins
            printf '[Service]\nExecStart=etcd --data-dir=/var/lib/etcd --initial-cluster-state=existing\n' > /run/systemd/system/etcd.service
            ln -s /bin/false stand-ins/systemctl; PATH=$PWD/stand-ins:$PATH
            for folder in /var/lib/etcd restored; do etcdutl snapshot restore snapshot.db --data-dir=$folder 2> /dev/null; done
            """);
        await ExpectAsync("etcdutl node stop", "systemctl stop etcd");
        await ExpectAsync("etcdutl node start", "systemctl restart");
        await ExpectAsync("etcdutl node join", "member.old");
        await ExpectAsync("etcdutl node restore", "member.new");
        await ExpectAsync("etcdutl node check", @"\A\s*\z");
    }

    private async Task ReadHelpAsync(string tool, string description)
    {
        var groups = Group().Matches(await ShellAsync($"{tool} --help"));
        Assert.Equal(tool == "etcdutl" ? 5 : 4, groups.Count);
        foreach (var command in groups.SelectMany(group => group.Groups["command"].Captures).Select(name => $"{tool} {name}"))
        {
            var page = await ShellAsync($"{command} --help");
            Assert.Matches(description, page);
            _examples[command] = new Queue<string>(Example().Matches(page).Select(match => match.Groups["line"].Value));
            Assert.All(_examples[command], line => Assert.Contains(command, line, StringComparison.Ordinal));
            Assert.NotEmpty(_examples[command]);
        }
    }

    /// <summary>Runs the command's next examples, one for each pattern of output.</summary>
    private async Task ExpectAsync(string command, params string[] outputs)
    {
        foreach (var pattern in outputs)
        {
            var line = _examples[command].Dequeue();
            var result = (await ShellAsync($"set -o pipefail; {line}; echo \"<status>$?\"; set +o pipefail")).Split("<status>");

            // Without a terminal, nobody confirms a plan, which is an error.
            var statuses = command.EndsWith("doctor", StringComparison.Ordinal) ? "012"
                : result[0].Contains("To carry out this plan, add --yes", StringComparison.Ordinal) ? "1"
                : "0";
            if (result[1].Trim() is not [var status] || !statuses.Contains(status) || !Regex.IsMatch(result[0], pattern))
            {
                _failures.Add($"{line}\nexited with {result[1].Trim()}, or did not print {pattern}:\n{result[0]}");
            }
        }
    }

    /// <summary>Runs an example that does not end by itself, until a condition shows that it works.</summary>
    private async Task ServeAsync(string command, string condition)
    {
        await ShellAsync($": > served.log; {_examples[command].Dequeue()} >> served.log 2>&1 & served=$!");
        var result = await ShellAsync(
            $"until {condition}; do kill -0 $served || break; sleep 0.2; done; kill $served && echo worked; wait $served; cat served.log");
        Assert.StartsWith("worked", result, StringComparison.Ordinal);
    }

    private async Task<string> ShellAsync(string text) =>
        string.Join('\n', await _session!.RunAsync(new ShellCommand(1, text, []))); // The test starts the session first.

    [GeneratedRegex(@"\(netcd\):\n(?:[ \t]+(?<command>[a-z][a-z0-9-]*(?: [a-z][a-z-]*)?)\s+[A-Z].*\n)+")]
    private static partial Regex Group();

    [GeneratedRegex(@"^[ \t]+# .*\n[ \t]+(?<line>.*)", RegexOptions.Multiline)]
    private static partial Regex Example();
}
