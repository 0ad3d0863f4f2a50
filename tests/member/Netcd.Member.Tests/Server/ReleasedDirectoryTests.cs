using System.Text;
using Netcd.Disk;
using Netcd.Server.Loops;
using Netcd.Server.Tests.Cluster;
using Netcd.State.Directory.Flags;
using Netcd.State.Machine.Requests;
using Netcd.Store.Mvcc;
using Netcd.Store.Ranges;
using Netcd.TestKit;

namespace Netcd.Server.Tests;

/// <summary>Data directories written by released versions of netcd are started as they are.</summary>
public sealed class ReleasedDirectoryTests
{
    [Theory]
    [InlineData("netcd-ad60cca-datadirs", "alice=reader root=root", "v35/data", "v36/data")]
    [InlineData("netcd-d163c43-v35", "root= u=app", "v35/m1 v35/m2 v35/m3")]
    [InlineData("netcd-d163c43-v36", "root= u=app", "v36/m1 v36/m2 v36/m3")]
    [InlineData("netcd-d163c43-special", "alice=reader", "beside-etcd/data", "compacting/data")]
    [InlineData("netcd-format-3", "alice=reader", "after-etcd/data")]
    [InlineData("netcd-format-4", "alice=reader", "after-etcd/data", "v37/data")]
    [InlineData("netcd-checkpoint-1", "alice=reader", "killed/data")]
    [InlineData("netcd-checkpoint-2", "alice=reader", "killed/data")]
    [InlineData("netcd-quarantine-1", "alice=reader", "cluster/m1 cluster/m2")]
    public void Every_member_has_all_its_data_and_continues_each_key(
        string fixture, string users, params string[] clusters)
    {
        using var directory = new TemporaryDirectory();
        Fixtures.Unpack(fixture + ".tar.gz", directory.Path);
        var top = Assert.Single(Directory.GetDirectories(directory.Path));
        foreach (var members in clusters)
        {
            string[] folders = [.. members.Split(' ').Select(member => $"{top}/{member}")];
            var expected = ReleasedData.Read(Path.GetDirectoryName(folders[0])!);
            using var cluster = Start(folders);
            cluster.UntilEqual();
            foreach (var member in cluster.Running)
            {
                AssertData(expected, member);
                Assert.Equal(users, Users(member.Member));
            }

            PutEveryKey(cluster, expected);
        }
    }

    // Version 1 has no checksums, so the database is scanned.
    [Theory]
    [InlineData("netcd-checkpoint-1", false)]
    [InlineData("netcd-checkpoint-2", true)]
    public void A_checkpoint_is_used_from_version_2_on(string fixture, bool isUsed)
    {
        using var directory = new TemporaryDirectory();
        Fixtures.Unpack(fixture + ".tar.gz", directory.Path);
        var folder = directory.File(fixture + "/killed");
        var (expected, log) = (ReleasedData.Read(folder), new LogLines());

        using var cluster = Start([folder + "/data"], options => options with { CheckpointFromBytes = 0, Log = log });

        var member = cluster.Running.Single();
        Assert.Equal(isUsed, log.Has("loaded the index from its checkpoint"));
        cluster.UntilEqual();
        AssertData(expected, member);
        PutEveryKey(cluster, expected);
    }

    private static TestCluster Start(string[] folders, Func<MemberOptions, MemberOptions>? change = null) =>
        TestCluster.Found(folders.Length, options =>
        {
            var index = options.Name[^1] - '0';
            return (change?.Invoke(options) ?? options) with
            {
                Name = $"m{index + 1}",
                InitialCluster = [new InitialMember($"m{index + 1}", options.AdvertisePeerUrls)],
                DataDirectory = folders[index],
                Disk = new UnsyncedDisk(RealDisk.Instance),
            };
        });

    private static void AssertData(ReleasedData expected, TestMember test)
    {
        var member = test.Member;
        Assert.Equal((expected.Revision, expected.Hash), (member.Store.CurrentRevision, test.HashKeyValues()));
        Assert.Equal(expected.Keys, Records(member));
        var lease = Assert.Single(member.Lessor.Leases());
        Assert.Equal(expected.Lease, lease.Value);
        Assert.Equal(
            expected.LeasedKeys.Order(StringComparer.Ordinal),
            member.Lessor.Keys(lease).Select(Convert.ToBase64String).Order(StringComparer.Ordinal));
    }

    // A put takes version and create revision from the index, not from the record.
    private static void PutEveryKey(TestCluster cluster, ReleasedData expected)
    {
        var puts = expected.Keys.Select(key =>
            (2, (object)Messages.Operation(2, Messages.Of((1, Convert.FromBase64String(key.Key))))));
        cluster.Until(cluster[cluster.Leader].Ask(InternalRequestKind.Txn, Messages.Of([.. puts])));
        cluster.UntilEqual();
        var next = expected.Keys.Select(key =>
            key with { Value = "", Modified = expected.Revision + 1, Version = key.Version + 1, Lease = 0 });
        Assert.All(cluster.Running, member => Assert.Equal(next, Records(member.Member)));
    }

    internal static List<ReleasedData.Record> Records(Member member)
    {
        Assert.Equal(StoreStatus.Ok, member.Store.Range(new RangeQuery { Key = [0], RangeEnd = [0] }, out var all));
        List<ReleasedData.Record> records = [];
        for (var i = 0; i < all!.KvCount; i++)
        {
            var found = all.KeyValueAt(i);
            records.Add(new ReleasedData.Record(
                Convert.ToBase64String(found.Key),
                Convert.ToBase64String(found.Value),
                found.CreateRevision,
                found.ModRevision,
                found.Version,
                found.Lease.Value));
        }

        all.Release();
        return records;
    }

    private static string Users(Member member) => string.Join(' ', member.Auth.UserNames().Select(name =>
        $"{Encoding.UTF8.GetString(name)}="
        + string.Join(',', member.Auth.FindUser(name)!.Roles.Select(role => Encoding.UTF8.GetString(role)))));
}
