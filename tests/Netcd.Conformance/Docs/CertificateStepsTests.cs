using Netcd.TestKit;

namespace Netcd.Conformance.Docs;

/// <summary>Runs the steps of docs/guides/certificates.md on two members that are reached by a host name.</summary>
public sealed class CertificateStepsTests
{
    // Each member and the client have their own copy of the files, and get the new ones one after the other. Open
    // connections would hide a bad certificate, so the second member restarts for each check.
    private const string Functions = """
        host=https://node-1.example
        echo 127.0.0.1 localhost node-1.example > /tmp/hosts
        mount --bind /tmp/hosts /etc/hosts
        unset {http,https}_proxy {HTTP,HTTPS}_PROXY
        copy() { mkdir -p /tmp/$1; cp /tmp/pki/{*.crt,server.key,peer.key,*client.key} /tmp/$1; }
        start() {
          etcd --name=$1 --data-dir=/tmp/$1/data --initial-cluster=1=$host:2381,2=$host:2382 \
            --listen-client-urls=https://127.0.0.1:237$1 --advertise-client-urls=$host:237$1 \
            --listen-peer-urls=https://127.0.0.1:238$1 --initial-advertise-peer-urls=$host:238$1 \
            --cert-file=/tmp/$1/server.crt --key-file=/tmp/$1/server.key --{,peer-}trusted-ca-file=/tmp/$1/ca.crt \
            --peer-cert-file=/tmp/$1/peer.crt --peer-key-file=/tmp/$1/peer.key \
            --heartbeat-interval=20 --election-timeout=200 >> /tmp/log 2>&1 &
        }
        put() {
          local limit=$((SECONDS + 30))
          until etcdctl --endpoints=$host:237$1 --cacert=/tmp/client/ca.crt --cert=/tmp/client/$2-client.crt \
            --key=/tmp/client/$2-client.key --command-timeout=2s put key value 2>> /tmp/log; do
            [ $SECONDS -lt $limit ] || { tail /tmp/log; return 1; }
          done
        }
        roll_out() {
          for machine in 1 2 client; do
            copy $machine
            { kill -9 $!; wait $!; } 2> /dev/null
            start 2
            put 1 apiserver-etcd && put 2 healthcheck || return
          done
        }
        """;

    [Fact]
    public async Task Clients_and_peers_connect_after_each_step_of_a_new_CA_and_after_a_later_renewal()
    {
        await using var session = ShellSession.Start();
        async Task<string> RunAsync(string text) =>
            string.Join(' ', await session.RunAsync(new ShellCommand(1, text, []))).Trim();

        await RunAsync($"{Functions}\n{Assert.Single(StepsOf("Make kubeadm's files"))}");
        Assert.Equal("OK", await RunAsync("copy old; copy 1; copy 2; copy client; start 1; start 2; put 1 healthcheck"));
        foreach (var step in StepsOf("Replace your own CA").Append(Assert.Single(StepsOf("Renew your own certificates"))))
        {
            var output = await RunAsync($"{{ {step}\n}} > /dev/null && roll_out");
            Assert.True(output == "OK OK OK OK OK OK", $"after {step}: {output}");
        }

        Assert.Contains(
            "verification failed", await RunAsync("openssl verify -CAfile /tmp/pki/ca.crt /tmp/old/server.crt"),
            StringComparison.Ordinal);
    }

    private static IEnumerable<string> StepsOf(string heading)
    {
        var section = File.ReadLines(Path.Combine(Fixtures.RepositoryRoot, "docs/guides/certificates.md"))
            .SkipWhile(line => line != $"### {heading}").Skip(1)
            .TakeWhile(static line => !line.StartsWith("##", StringComparison.Ordinal));
        return ConsoleBlocks.Read([.. section]).Commands.Select(static command => command.Text)
            .Where(static text => !text.StartsWith("etcdctl", StringComparison.Ordinal));
    }
}
