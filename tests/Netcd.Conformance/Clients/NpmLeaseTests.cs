using System.Diagnostics;
using System.Text.RegularExpressions;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Clients;

/// <summary>What the migration guide says about npm's etcd3 with auth on.</summary>
public sealed class NpmLeaseTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task A_restart_ends_the_lease_of_an_idle_client_as_in_etcd_unless_it_follows_the_guide()
    {
        var guide = await File.ReadAllTextAsync(Path.Combine(Fixtures.RepositoryRoot, "docs", "guides", "migrating.md"));
        var advice = Assert.Single(Regex.Matches(guide, "```js\n(.*?)```", RegexOptions.Singleline)).Groups[1].Value;

        var fates = await Task.WhenAll(
            RestartAsync(ServerKind.Go3516, ""), RestartAsync(ServerKind.Go, ""), RestartAsync(ServerKind.Netcd, ""),
            RestartAsync(ServerKind.Netcd, advice));

        Assert.Equal(["renewed", "lost", "lost", "renewed"], fates);
    }

    private static async Task<string> RestartAsync(ServerKind kind, string code)
    {
        var modules = Path.Combine(Programs.Peers, "node", "node_modules");
        Needs.That(Directory.Exists(modules), "npm's etcd3 is missing");
        await using var cluster = await EtcdCluster.StartAsync(new ClusterOptions(kind) { Flags = ["--bcrypt-cost=4"] });
        await cluster.Ctl().OkAsync("user", "add", "root:secret");
        await cluster.Ctl().OkAsync("user", "grant-role", "root", "root");
        await cluster.Ctl().OkAsync("auth", "enable");

        var member = cluster.Members[0];
        var script = Path.Combine(Fixtures.RepositoryRoot, "tests", "Netcd.Conformance", "Clients", "lease.js");
        using var client = Process.Start(new ProcessStartInfo("node", [script, $"{new Uri(member.ClientUrl).Port}", code])
        {
            RedirectStandardOutput = true,
            Environment = { ["NODE_PATH"] = modules },
        })!; // Null only with UseShellExecute.
        try
        {
            Assert.Equal("held", await client.StandardOutput.ReadLineAsync().WaitAsync(Limit));
            await member.StopAsync();
            await member.StartAsync();
            return await client.StandardOutput.ReadLineAsync().WaitAsync(Limit) ?? "exited";
        }
        finally
        {
            client.Kill();
        }
    }
}
