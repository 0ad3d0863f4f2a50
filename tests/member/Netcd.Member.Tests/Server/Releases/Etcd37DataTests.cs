using System.Text;
using System.Text.Json;
using Netcd.Disk;
using Netcd.Server.Tests.Cluster;
using Netcd.Store.Mvcc;
using Netcd.TestKit;

namespace Netcd.Server.Tests.Releases;

/// <summary>The data directories that etcd 3.7.1 wrote, also without their snapshot files, as 3.8 leaves them.</summary>
public sealed class Etcd37DataTests
{
    [Theory]
    [InlineData("clean",      "data",  true)]
    [InlineData("crash",      "data",  true)]
    [InlineData("crash",      "data",  false)]
    [InlineData("downgraded", "data",  true)]
    [InlineData("upgraded",   "a b c", true)]
    [InlineData("upgraded",   "a b c", false)]
    public void Every_member_has_the_expected_keys_leases_users_and_hashes(string name, string members, bool hasFiles)
    {
        using var fixture = new Etcd37Folders(name + "/");
        var top = fixture.Path(name);
        string[] folders = [.. members.Split(' ').Select(member => $"{top}/{member}")];
        foreach (var file in folders.SelectMany(SnapshotFiles).Where(_ => !hasFiles))
        {
            File.Delete(file);
        }

        using var expected = JsonDocument.Parse(File.ReadAllBytes(top + "/expected.json"));
        for (var start = 0; start < 2; start++)
        {
            using var cluster = TestCluster.Found(folders.Length, options => options with
            {
                DataDirectory = folders[options.Name[^1] - '0'],
                Disk = new UnsyncedDisk(RealDisk.Instance),
            });
            cluster.UntilEqual();
            foreach (var member in cluster.Running)
            {
                Assert.Equal(ReleasedData.Read(top).Keys, ReleasedDirectoryTests.Records(member.Member));
                AssertStore(expected.RootElement, member.Member);
                AssertCluster(expected.RootElement, member.Member);
            }

            // etcd before 3.7 needs one.
            Assert.All(folders, folder => Assert.NotEmpty(SnapshotFiles(folder)));
        }
    }

    private static string[] SnapshotFiles(string folder) => Directory.GetFiles(folder + "/member/snap", "*.snap");

    private static void AssertStore(JsonElement expected, Member member)
    {
        Assert.Equal(expected.GetProperty("revision").GetInt64(), member.Store.CurrentRevision);
        Assert.Equal(expected.GetProperty("compact_revision").GetInt64(), member.Store.CompactRevision);
        Assert.Equal(expected.GetProperty("hashkv").GetUInt32(), Hash(member, 0));
        var older = Assert.Single(expected.GetProperty("hashkv_at").EnumerateObject());
        Assert.Equal(older.Value.GetUInt32(), Hash(member, long.Parse(older.Name)));
        Assert.Equal(
            expected.GetProperty("leases").EnumerateArray().Select(lease =>
                $"{lease.GetProperty("id")} {lease.GetProperty("granted_ttl")} {Words(lease.GetProperty("keys"))}"),
            member.Lessor.Leases().OrderBy(id => id.Value).Select(id =>
                $"{id.Value} {(member.Lessor.TryGet(id, out var lease) ? lease.GrantedTtlSeconds : 0)} "
                + Words(member.Lessor.Keys(id).Select(Convert.ToBase64String))));

        var auth = member.Auth;
        Assert.Equal(expected.GetProperty("auth_enabled").GetBoolean(), auth.IsEnabled);
        Assert.Equal(expected.GetProperty("auth_revision").GetUInt64(), auth.Revision);
        Assert.Equal(
            expected.GetProperty("users").EnumerateObject().Select(user => $"{user.Name} {Words(user.Value)}"),
            auth.UserNames().Select(user =>
                $"{Encoding.UTF8.GetString(user)} {Words(auth.FindUser(user)!.Roles.Select(Encoding.UTF8.GetString))}"));
    }

    private static void AssertCluster(JsonElement expected, Member member)
    {
        var versions = expected.GetProperty("version");
        Assert.Equal(versions.GetProperty("etcdcluster").GetString(), member.ClusterVersion);
        Assert.Equal(versions.GetProperty("storage").GetString(), member.StorageVersion);
        Assert.Equal(
            expected.GetProperty("members").EnumerateArray().Select(one =>
                $"{one.GetProperty("id")} {Words(one.GetProperty("peer_urls"))} {one.GetProperty("learner")}"),
            member.Members.Select(one => $"{one.Id} {Words(one.PeerUrls)} {one.IsLearner}"));
        Assert.Equal(
            expected.TryGetProperty("removed_members", out var removed) ? Words(removed) : "",
            Words(member.RemovedMembers.Select(id => id.ToString())));
    }

    private static uint Hash(Member member, long revision)
    {
        Assert.Equal(StoreStatus.Ok, member.Store.HashKeyValues(revision, out var hash, out _));
        return hash.Hash;
    }

    private static string Words(JsonElement array) => Words(array.EnumerateArray().Select(word => word.ToString()));

    private static string Words(IEnumerable<string> words) => string.Join(',', words.Order(StringComparer.Ordinal));
}
