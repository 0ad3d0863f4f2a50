using System.Text.Json;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Releases;

/// <summary>Backups that etcd 3.6.14 and 3.7.1 have written are restored whole, and keep their cluster version.</summary>
public sealed class LaterBackupTests : IDisposable
{
    private readonly Etcd37Folders _fixture = new("snapshot/");

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public async Task Both_have_their_keys_leases_users_and_hashes()
    {
        var expected = ReleasedData.Read(_fixture.Path("snapshot"));
        var keys = await AssertRestoredAsync(
            "snapshot.db", "3.7.0", (expected.Revision, expected.Hash), "alice nopw root", [1001, 1002, 7587862094567890123],
            "--user=root:rootpw");
        Assert.Equal(expected.Keys, keys);

        // The values of etcd 3.7.1 on this backup.
        keys = await AssertRestoredAsync("snapshot-3.6.14.db", "3.6.0", (288, 2238371472), "carol root", [35, 36]);
        Assert.Equal(285, keys.Count);
    }

    // A leader of etcd has the version from its database, and writes no entry that netcd could wait for.
    [ReleaseTheory(ServerKind.Go37)]
    [InlineData(ServerKind.Go37, ServerKind.Go37)]
    [InlineData(ServerKind.Netcd, ServerKind.Netcd)]
    public async Task A_mixed_cluster_starts_from_one(ServerKind tool, ServerKind second)
    {
        await using var cluster = await EtcdCluster.StartAsync(new ClusterOptions(ServerKind.Go37, second, ServerKind.Netcd));
        var backup = cluster.PathOf("backup.db");
        await cluster.Members[0].Client.PutAsync("k", "v");
        await cluster.MoveLeaderAsync(cluster.Members[0]);
        await Eventually.UntilAsync(
            "not at 3.7", async () => (await cluster.Members[0].Client.StatusAsync()).StorageVersion == "3.7.0");
        await cluster.Ctl(cluster.Members[0]).OkAsync("snapshot", "save", backup);
        await Task.WhenAll(cluster.Members.Select(member => member.KillAsync()));
        foreach (var member in cluster.Members)
        {
            member.LoseDisk();
            var restored = await ProcessRunner.RunAsync(
                Programs.Of(tool, "etcdutl"),
                [
                    "snapshot", "restore", backup, $"--data-dir={member.DataDirectory}", $"--name={member.Name}",
                    $"--initial-cluster={member.InitialCluster}", $"--initial-advertise-peer-urls={member.PeerUrl}",
                ]);
            Assert.True(restored.ExitCode == 0, restored.Error);
        }

        await Task.WhenAll(cluster.Members.Take(2).Select(member => member.StartAsync()));
        await cluster.Members[2].StartAsync();
        foreach (var member in cluster.Members)
        {
            Assert.Single((await member.Client.EverythingAsync()).Kvs);
            Assert.Equal("3.7.0", (await member.Client.StatusAsync()).StorageVersion);
        }
    }

    private async Task<List<ReleasedData.Record>> AssertRestoredAsync(
        string file, string version, (long Revision, uint Hash) store, string users, long[] leases, params string[] login)
    {
        var data = _fixture.Path(version);
        var restored = await ProcessRunner.RunAsync(Programs.NetcdUtl, ["snapshot", "restore", _fixture.Path("snapshot/" + file), $"--data-dir={data}"]);
        Assert.True(restored.ExitCode == 0, restored.Error);
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, data);
        using var http = new HttpClient();
        Assert.Equal(
            $$"""{"etcdserver":"3.7.1","etcdcluster":"{{version}}","storage":"{{version}}"}""",
            await http.GetStringAsync(new Uri(server.ClientUrl + "/version")));

        var ctl = new Etcdctl(server.ClientUrl, login);
        using var hashes = JsonDocument.Parse(await ctl.OkAsync("endpoint", "hashkv", "-w", "json"));
        var hash = hashes.RootElement[0].GetProperty("HashKV");
        Assert.Equal(store, (hash.GetProperty("header").GetProperty("revision").GetInt64(), hash.GetProperty("hash").GetUInt32()));
        Assert.Equal(users.Split(' '), Lines(await ctl.OkAsync("user", "list")));
        Assert.Equal(leases.Select(id => $"{id:x16}"), Lines(await ctl.OkAsync("lease", "list")).Skip(1).Order(StringComparer.Ordinal));
        using var all = JsonDocument.Parse(await ctl.OkAsync("get", "", "--prefix", "-w", "json"));
        return [.. all.RootElement.GetProperty("kvs").EnumerateArray().Select(ReleasedData.RecordOf)];
    }

    private static string[] Lines(string text) => text.Split('\n', StringSplitOptions.RemoveEmptyEntries);
}
