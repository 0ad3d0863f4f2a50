using System.Text;
using Netcd.Base;
using Netcd.Disk;
using Netcd.Server.Jobs.Joining;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Tests.Cluster;
using Netcd.State.Directory.Files;
using Netcd.State.Directory.States;
using Netcd.TestKit.Disk;

namespace Netcd.Server.Tests.Boot;

public sealed class RecoveredStartTests
{
    // Version 1 of member/recovered. Later releases must read it.
    private const string Version1 = "v1 c1 ff f4250\nseen 2 m2 http%3A%2F%2Fb\nseen 3 m%203 http%3A%2F%2Fc http%3A%2F%2Fd\nseen 4  http%3A%2F%2Fe\ndown 5 m5 http%3A%2F%2Ff\n";

    // For each former member: silent, former, empty, new ID, joined to this member, of another cluster.
    [Theory]
    [InlineData("----", null)]
    [InlineData("ff--", null)]
    [InlineData("eeee", null)]
    [InlineData("jjoo", null)]
    [InlineData("fff-", "a majority of the former members runs: m2, m 3, member 4")]
    [InlineData("---f", "m5 is back, and may have newer writes")]
    [InlineData("n---", "a member with a new ID runs in the place of m2, as after another recovery")]
    public void Only_members_that_may_have_other_writes_keep_a_recovered_one_from_starting(string answers, string? obstacle)
    {
        Assert.Equal(obstacle, RecoveredStart.FindObstacle(Read(Version1), [.. answers.Select(Answer)]));

        static RemoteCluster? Answer(char kind) => kind == '-' ? null : new RemoteCluster(
            kind == 'o' ? 0xc2UL : 0xc1,
            [
                .. (kind == 'n' ? [9] : kind == 'j' ? [9, 0xff] : new ulong[] { 1, 2, 3, 4, 5 })
                    .Select(id => new ClusterMember(new MemberId(id), "m", [], kind == 'e' ? [] : ["http://x"], false)),
            ]);
    }

    [Fact]
    public void The_mark_is_read_whole_or_refused()
    {
        Assert.Equal(["http://c", "http://d"], Read(Version1).Former[1].PeerUrls);
        Assert.Equal(1_000_016UL, Read(Version1).Index.Value);
        Assert.All(["", Version1[..^3], "v2" + Version1[2..]], text => Assert.Throws<MemberStartException>(() => Read(text)));
    }

    [Theory]
    [InlineData(60, false, false)]
    [InlineData(60, true,  true)]
    [InlineData(0,  false, true)]
    public void A_peer_ends_a_member_unless_that_has_settled_in_a_working_majority(int seconds, bool isCutOff, bool leaves)
    {
        var hasLeft = false;
        using var cluster = TestCluster.Found(3, options => options with { OnRemoved = () => hasLeft = true });
        cluster.Pass(TimeSpan.FromSeconds(seconds));
        var member = cluster[cluster.Follower];
        cluster.Network.Filter = _ => !isCutOff;

        cluster.HostOf(member).ReportRemovedFromCluster(cluster[cluster.Leader].Member.Id);
        cluster.Pass(TimeSpan.FromSeconds(10));

        Assert.Equal(leaves, hasLeft);
    }

    [Fact]
    public void A_member_withdraws_at_once_if_no_quorum_is_left_to_ask()
    {
        using var cluster = TestCluster.Found(3);
        cluster.Pass(TimeSpan.FromSeconds(60));
        var member = cluster[cluster.Follower];
        cluster.Network.Filter = _ => false;
        var others = member.Member.Members.Select(one => one.Id).Except([member.Member.Id]).ToList();

        cluster.HostOf(member).ReportRemovedFromCluster(others[0]);
        Assert.Equal(MemberState.Serving, member.Member.State.Current);
        cluster.HostOf(member).ReportRemovedFromCluster(others[1]);
        Assert.Equal(MemberState.Removed, member.Member.State.Current);
    }

    private static RecoveryMark Read(string text)
    {
        var disk = new SimDisk();
        disk.CreateDirectory("/data/member");
        using (var file = disk.Open("/data/member/recovered", DiskOpenMode.Create))
        {
            file.Write(0, Encoding.UTF8.GetBytes(text));
        }

        return Assert.IsType<RecoveryMark>(RecoveryMark.Read(disk, new DataLayout("/data", null)));
    }
}
