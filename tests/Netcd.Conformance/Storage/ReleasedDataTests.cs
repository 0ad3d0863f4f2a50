using Netcd.Conformance.Infrastructure;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Storage;

/// <summary>Go etcd 3.5 reads what released versions of netcd wrote, and so do restores of their backups.</summary>
public sealed class ReleasedDataTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("netcd-ad60cca-datadirs", "v35", "alice root")]
    [InlineData("netcd-d163c43-special", "beside-etcd", "alice")]
    [InlineData("netcd-format-3", "after-etcd", "alice")]
    [InlineData("netcd-format-4", "after-etcd", "alice")]
    [InlineData("netcd-checkpoint-1", "killed", "alice")]
    [InlineData("netcd-checkpoint-2", "killed", "alice")]
    public async Task Go_etcd_opens_a_data_directory_whole(string fixture, string name, string users)
    {
        var folder = Unpack(fixture, name);
        await AssertServedAsync(ServerKind.Go, folder + "/data", ReleasedData.Read(folder), users);
    }

    [Theory]
    [InlineData("netcd-d163c43-v35", "v35", "root u", ServerKind.Go)]
    [InlineData("netcd-d163c43-v36", "v36", "root u", ServerKind.Netcd)]
    [InlineData("netcd-d163c43-special", "compacting", "alice", ServerKind.Go)]
    public async Task A_backup_is_restored_whole(string fixture, string name, string users, ServerKind kind)
    {
        var folder = Unpack(fixture, name);
        var data = _directory.File("restored");
        string[] restore = ["snapshot", "restore", folder + "/snapshot.db", $"--data-dir={data}"];
        Assert.Equal(0, (await ProcessRunner.RunAsync(Programs.NetcdUtl, restore)).ExitCode);
        await AssertServedAsync(kind, data, ReleasedData.Read(folder), users);
    }

    private static async Task AssertServedAsync(ServerKind kind, string data, ReleasedData expected, string users)
    {
        await using var server = await EtcdServer.StartAsync(
            kind, data, "--heartbeat-interval=20", "--election-timeout=100");
        using var client = new V3Client(server.ClientUrl);
        Assert.Equal(expected.Keys, await RecordsAsync(client));
        var hash = await client.HashKvAsync();
        Assert.Equal((expected.Revision, expected.Hash), (hash.Header.Revision, hash.Hash));
        Assert.Equal(expected.Lease, Assert.Single((await client.LeasesAsync()).Leases).ID);
        Assert.Equal(
            expected.LeasedKeys.Order(StringComparer.Ordinal),
            (await client.TimeToLiveAsync(expected.Lease, keys: true)).Keys
                .Select(key => key.ToBase64()).Order(StringComparer.Ordinal));
        var listed = await client.CallAsync(
            "/etcdserverpb.Auth/UserList", new AuthUserListRequest(), AuthUserListResponse.Parser);
        Assert.Equal(users, string.Join(' ', listed.Users));

        // A put takes version and create revision from the index, not from the record.
        await Task.WhenAll(expected.Keys.Select(key =>
            client.PutAsync(new PutRequest { Key = Google.Protobuf.ByteString.FromBase64(key.Key) })));
        Assert.Equal(
            expected.Keys.Select(key => (key.Created, key.Version + 1)),
            (await RecordsAsync(client)).Select(key => (key.Created, key.Version)));
    }

    private static async Task<IEnumerable<ReleasedData.Record>> RecordsAsync(V3Client client) =>
        (await client.EverythingAsync()).Kvs.Select(found => new ReleasedData.Record(
            found.Key.ToBase64(),
            found.Value.ToBase64(),
            found.CreateRevision,
            found.ModRevision,
            found.Version,
            found.Lease));

    private string Unpack(string fixture, string name)
    {
        Fixtures.Unpack(fixture + ".tar.gz", _directory.Path);
        return $"{Assert.Single(Directory.GetDirectories(_directory.Path))}/{name}";
    }
}
