using Netcd.Base;
using Netcd.Server.Jobs.Changes;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Tests.Peers;
using Netcd.TestKit;

namespace Netcd.Server.Tests.Membership;

/// <summary>
/// Member 1 makes the check. A cluster is written with one character per member: s started, n not started, l learner;
/// in upper case if it has been connected for long enough, + if only just.
/// </summary>
public sealed class ReconfigurationCheckTests
{
    private readonly ManualTime _time = new();
    private readonly FakePeerTransport _transport = new();

    [Theory]
    [InlineData("add", Refusal.MemberNotEnoughStarted, "rejecting member add request; not enough healthy members")]
    [InlineData(
        "add",
        Refusal.Unhealthy,
        "rejecting member add request; local member has not been connected to majority peers, reconfigure breaks active quorum")]
    [InlineData(
        "remove",
        Refusal.Unhealthy,
        "rejecting member remove request; local member has not been connected to all peers, reconfigure breaks active quorum")]
    public void Refused_changes_are_logged_with_the_texts_of_etcd(string change, Refusal refusal, string expected) =>
        Assert.Equal(expected, ReconfigurationCheck.Explain(change, refusal));

    [Theory]
    [InlineData("S",     Refusal.None)]
    [InlineData("SN",    Refusal.MemberNotEnoughStarted)] // Two of three would have to run.
    [InlineData("SS",    Refusal.None)]
    [InlineData("Ss",    Refusal.Unhealthy)]
    [InlineData("S+",    Refusal.Unhealthy)]
    [InlineData("SSS",   Refusal.None)]
    [InlineData("SSs",   Refusal.Unhealthy)] // Three of four are needed.
    [InlineData("SSSSs", Refusal.None)]
    [InlineData("SL",    Refusal.None)]
    [InlineData("SSNN",  Refusal.MemberNotEnoughStarted)]
    public void Voters_are_added_only_if_the_present_members_remain_a_quorum(string cluster, Refusal refusal) =>
        Assert.Equal(refusal, Check(cluster, out var members).MayAdd(members, isLearner: false));

    [Theory]
    [InlineData("S",   Refusal.None)]
    [InlineData("SN",  Refusal.None)] // Connected, although it has not published its name yet.
    [InlineData("Sn",  Refusal.Unhealthy)]
    [InlineData("SSs", Refusal.Unhealthy)]
    public void Learners_are_added_only_to_a_working_quorum(string cluster, Refusal refusal) =>
        Assert.Equal(refusal, Check(cluster, out var members).MayAdd(members, isLearner: true));

    [Theory]
    [InlineData("S",   1, Refusal.MemberNotEnoughStarted)]
    [InlineData("SS",  1, Refusal.None)]
    [InlineData("SS",  2, Refusal.None)]
    [InlineData("SSS", 2, Refusal.None)]
    [InlineData("SSs", 3, Refusal.None)] // It is down already.
    [InlineData("SSs", 2, Refusal.Unhealthy)]
    [InlineData("SsS", 1, Refusal.Unhealthy)]
    [InlineData("SSN", 2, Refusal.MemberNotEnoughStarted)]
    [InlineData("SsL", 3, Refusal.None)]
    [InlineData("SSS", 9, Refusal.None)] // Not a member, which raft handles.
    public void Voters_are_removed_only_if_the_others_remain_a_quorum(string cluster, int removed, Refusal refusal) =>
        Assert.Equal(
            refusal, Check(cluster, out var members).MayRemove(members, new MemberId((ulong)removed)));

    [Theory]
    [InlineData("SL",   Refusal.None)]
    [InlineData("SNL",  Refusal.None)]
    [InlineData("SNNL", Refusal.MemberNotEnoughStarted)]
    public void Learners_are_promoted_into_a_quorum_of_started_members(string cluster, Refusal refusal) =>
        Assert.Equal(refusal, Check(cluster, out var members).MayPromote(members));

    [Fact]
    public void A_member_without_a_transport_may_add_members()
    {
        var check = new ReconfigurationCheck(new PeerHealth(TestMembers.Self, transport: null), _time);
        Assert.Equal(Refusal.None, check.MayAdd(TestMembers.Cluster(1), isLearner: false));
    }

    private ReconfigurationCheck Check(string cluster, out IReadOnlyList<ClusterMember> members)
    {
        var list = new List<ClusterMember>();
        var longAgo = _time.GetTimestamp();
        _time.Advance(TimeSpan.FromSeconds(6));
        for (var i = 0; i < cluster.Length; i++)
        {
            var letter = cluster[i];
            var member = TestMembers.Of(i + 1, isLearner: letter is 'l' or 'L', isStarted: letter is not ('n' or 'N'));
            list.Add(member);
            if (char.IsUpper(letter) || letter == '+')
            {
                _transport.Active[member.Id] = letter == '+' ? _time.GetTimestamp() : longAgo;
            }
        }

        members = list;
        return new ReconfigurationCheck(new PeerHealth(TestMembers.Self, _transport), _time);
    }
}
