using Netcd.Server.Tests.Cluster;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Requests;

namespace Netcd.Server.Tests.Releases;

/// <summary>The entries that members write by themselves can be read by every release of etcd.</summary>
public sealed class EntryFormTests
{
    // Fields of InternalRaftRequest: 2 is a version 2 request, 11 a checkpoint, 100 the header, 1300 the cluster
    // version, 1301 a member's attributes, 20000 the oldest release.
    private const string Announcement = "100 1301 11 20000";

    [Theory]
    [InlineData("",      false, "Guarded")]
    [InlineData("3.0.0", false, "Guarded")]
    [InlineData("",      true,  "WithV2")]
    [InlineData("3.0.0", true,  "WithV2")]
    [InlineData("3.4.0", false, "WithV2")]
    [InlineData("3.5.0", true,  "Plain")]
    [InlineData("3.7.0", false, "Plain")]
    public void The_version_2_request_is_added_only_for_etcd_3_4(string version, bool hasEtcd34, string form) =>
        Assert.Equal(form, MembershipRequests.FormFor(version, hasEtcd34).ToString());

    [Theory]
    [InlineData("3.5.0")]
    [InlineData("3.7.0")]
    public void A_new_cluster_with_a_late_member_has_no_version_2_request(string highest)
    {
        using var cluster = new TestCluster(3, options => options with { MaxClusterVersion = highest });
        cluster.Stop(2);
        cluster.Until(() => cluster.Running.All(member => member.Member.Ready.IsCompletedSuccessfully));
        Assert.Equal("3.0.0", cluster[0].Member.ClusterVersion);
        Assert.Equal(["11 100 1300", "11 100 1301"], Forms(cluster));

        cluster.Start(2);
        cluster.Until(() => cluster[2].Member.Ready.IsCompletedSuccessfully && cluster[0].Member.ClusterVersion == highest);
        cluster.Restart(2, cluster.DiskOf(2));
        cluster.Until(() => cluster[2].Member.Ready.IsCompletedSuccessfully);
        cluster.UntilEqual();
        Assert.Equal(["100 1300", "100 1301", "11 100 1300", "11 100 1301"], Forms(cluster));
    }

    [Fact]
    public void Beside_etcd_3_4_every_member_publishes_a_version_2_request_too()
    {
        using var cluster = new TestCluster(3) { ProgramVersion = "3.4.23" };
        cluster.Until(() => cluster.Running.All(member => member.Member.Ready.IsCompletedSuccessfully));
        cluster.Pass(TimeSpan.FromSeconds(10));
        var withV2 = StoredLog.AfterSnapshot(cluster.DiskOf(0))
            .Where(entry => StoredLog.Fields(entry).StartsWith("2 100 ", StringComparison.Ordinal))
            .Select(entry => V2Request.Parse(Version2Part(entry.Data.Span)))
            .Select(request => request.TryReadAttributes(out var member) ? member.Name : request.Text);
        Assert.Equal(["3.4.0", "m0", "m1", "m2"], withV2.Order(StringComparer.Ordinal));
        Assert.DoesNotContain(Forms(cluster), form => form is "100 1300" or "100 1301");
    }

    [Fact]
    public void The_oldest_release_travels_with_the_published_attributes()
    {
        using var cluster = new TestCluster(3) { ProgramVersion = "3.5.30" };
        cluster.Until(() => cluster.Running.All(member => !member.Member.Core.Releases.OldestEtcd.IsNone));
        var entry = StoredLog.AfterSnapshot(cluster.DiskOf(0)).First(one => StoredLog.Fields(one) == Announcement);
        Assert.Contains(
            cluster.Running,
            one => entry.Data.Span.IndexOf(MembershipRequests.EncodeAttributes(one.Member.Core.Self)) > 0);

        // Released builds of netcd look for the release only in requests to the store.
        Assert.Equal(InternalRequestKind.LeaseCheckpoint, InternalRequestView.Parse(entry.Data.Span).Kind);
        Assert.All(Forms(cluster), form => Assert.Contains(" 130", form, StringComparison.Ordinal));
    }

    private static ReadOnlySpan<byte> Version2Part(ReadOnlySpan<byte> entry)
    {
        var reader = new Base.Protobuf.ProtoReader(entry);
        Assert.True(reader.TryReadTag(out _, out var wireType));
        return reader.ReadBytes(wireType);
    }

    private static string[] Forms(TestCluster cluster) =>
        [.. StoredLog.AfterSnapshot(cluster.DiskOf(0)).Select(StoredLog.Fields).Distinct().Order(StringComparer.Ordinal)];
}
