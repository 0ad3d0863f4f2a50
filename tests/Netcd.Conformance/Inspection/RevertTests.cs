using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Kubernetes;
using Netcd.TestKit;

namespace Netcd.Conformance.Inspection;

/// <summary><c>etcdctl revert</c> on three members, with its printed command in a shell.</summary>
public sealed class RevertTests
{
    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task The_printed_command_writes_nothing_without_a_quorum_and_can_be_pasted_again(ServerKind kind)
    {
        const string Key = "-it's $(a) key\n!";
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(kind, 3) with { Tls = true });
        var asked = cluster.Members[0];
        var good = (await asked.Client.PutAsync(Key, "good")).Header.Revision;
        await asked.Client.PutAsync(Key, "bad");
        var line = LastLine(await ProcessRunner.RunAsync(
            Programs.NetcdCtl, [$"--endpoints={asked.ClientUrl}", .. cluster.ClientFlags, .. Etcdctl.Patience, "revert", $"--rev={good}", "--", Key]));

        cluster.ExpectFailures();
        await Task.WhenAll(cluster.Members.Skip(1).Select(static member => member.KillAsync()));
        Assert.NotEqual(0, (await PasteAsync(line, "ETCDCTL_COMMAND_TIMEOUT=1s")).ExitCode);
        await Task.WhenAll(cluster.Members.Skip(1).Select(static member => member.StartAsync()));
        await cluster.WaitHealthyAsync();

        Assert.Contains("reverted 1 of 1 key", (await PasteAsync(line)).Success, StringComparison.Ordinal);
        Assert.Equal(1, (await PasteAsync(line)).ExitCode);
        var stored = Assert.Single((await asked.Client.EverythingAsync()).Kvs);
        Assert.Equal(("good", 3), (stored.Value.ToStringUtf8(), stored.Version));
    }

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task After_Ctrl_C_the_count_is_exact_and_the_printed_commands_undo_and_go_on(ServerKind kind)
    {
        // With one key in a transaction, the write lasts long enough.
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(kind, directory.File("data"), "--max-txn-ops=1");
        var result = await PasteAsync($$"""
            set -e -m -o pipefail; cd {{directory.Path}}; export ETCDCTL_ENDPOINTS={{server.ClientUrl}}
            good() { etcdctl get --prefix /app/ --print-value-only | awk '/good/ { n++ } END { print n + 0 }'; }
            for value in Z29vZA== YmFk; do
              for n in {1000..4999}; do printf 'next\nurl=%s/v3/kv/put\ndata={"key":"L2FwcC8x%s","value":"%s"}\n' $ETCDCTL_ENDPOINTS $n $value; done | tail -n +2 > puts
              curl --silent --fail --noproxy '*' --parallel --config puts > /dev/null
            done
            coproc etcdctl watch --prefix /app/ --rev=8001 2> /dev/null
            trap "kill $!" EXIT; head -n 3 <&${COPROC[0]} > /dev/null
            etcdctl revert --prefix /app/ --rev=4001 --yes > plan 2> said &
            read -t 150 -u ${COPROC[0]}
            kill -INT $!; wait $! || echo $?
            good; grep ^Interrupted said
            eval "$(grep '^  etcdctl' said | tail -n 1)" > plan; eval "$(tail -n 1 plan)" > /dev/null; good
            eval "$(grep '^  etcdctl' said | head -n 1)" > /dev/null; good
            etcdctl del --prefix /app/ > /dev/null
            { etcdctl undelete --prefix /app/ --yes 2> said || true; } | head -n 1000 > /dev/null
            grep -c "^Stopped early. $(good) keys were written" said
            """);
        Assert.Matches(@"^130\n(\d+)\nInterrupted\. \1 of 4000 keys (was|were) written\.\n0\n4000\n1\n$", result.Success);
    }

    [KubernetesFact]
    public async Task Kubernetes_acts_on_a_reverted_deployment_and_reads_a_reverted_encrypted_secret()
    {
        await using var plane = await ControlPlane.StartAsync(new ControlPlaneOptions(ServerKind.Netcd) { EncryptsSecrets = true });
        var kubectl = plane.Kubectl;
        await kubectl.OkAsync("create", "deployment", "web", "--image=web", "--replicas=2");
        await kubectl.OkAsync("wait", "deployment/web", "--for=jsonpath={.status.replicas}=2", "--timeout=120s");
        var good = await kubectl.OkAsync("create", "secret", "generic", "db", "--from-literal=word=good", "--output=jsonpath={.metadata.resourceVersion}");
        await kubectl.OkAsync("patch", "secret", "db", """--patch={"stringData": {"word": "bad"}}""");
        await kubectl.OkAsync("scale", "deployment/web", "--replicas=1");
        await kubectl.OkAsync("wait", "deployment/web", "--for=jsonpath={.status.replicas}=1", "--timeout=120s");

        foreach (var prefix in new[] { "/registry/deployments/", "/registry/secrets/default/" })
        {
            // The controller may write the status between the plan and its write.
            await ControlPlane.UntilAsync($"{prefix} is not reverted", async () => (await ProcessRunner.RunAsync(
                Programs.NetcdCtl, [$"--endpoints={plane.ClientUrl(1)}", .. plane.EtcdctlFlags, "revert", "--prefix", prefix, $"--rev={good}", "--yes"])).ExitCode == 0);
        }

        await kubectl.OkAsync("wait", "deployment/web", "--for=jsonpath={.status.replicas}=2", "--timeout=120s");
        Assert.Equal("good", await kubectl.OkAsync("get", "secret", "db", "--template={{.data.word | base64decode}}"));
    }

    private static string LastLine(ProcessResult result) => result.Success.TrimEnd().Split('\n')[^1];

    private static Task<ProcessResult> PasteAsync(string line, string variable = "ETCDCTL_COMMAND_TIMEOUT=90s") => ProcessRunner.RunAsync(
        "bash", ["-c", $"export PATH={Path.GetDirectoryName(Programs.NetcdCtl)}:$PATH ETCDCTL_DIAL_TIMEOUT=30s {variable}; {line}"], timeLimit: TimeSpan.FromMinutes(10));
}
