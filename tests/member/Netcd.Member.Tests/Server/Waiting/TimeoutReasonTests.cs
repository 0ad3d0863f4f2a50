using Netcd.Base;
using Netcd.Server.Jobs.Upkeep;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Shared;
using Netcd.Server.Loops.Waiting;
using Netcd.Server.Tests.Peers;
using Netcd.TestKit;

namespace Netcd.Server.Tests.Waiting;

/// <summary>Member 1 of three; times in seconds; the election timeout is one second.</summary>
public sealed class TimeoutReasonTests
{
    private static readonly MemberId Other = new(2);

    private readonly MemberStatus _status = new();
    private readonly FakePeerTransport _transport = new();
    private readonly TimeoutReason _reason;

    public TimeoutReasonTests() => _reason = new TimeoutReason(
        TestMembers.Self, _status, new PeerHealth(TestMembers.Self, _transport), new ManualTime(),
        TimeSpan.FromSeconds(1));

    [Theory]
    [InlineData(true,  Refusal.DeadlineExceeded)]
    [InlineData(false, Refusal.Timeout)] // The raft loop may be passing it on just now.
    public void Without_a_leader_the_error_depends_on_whether_the_request_is_still_held(bool isHeld, Refusal refusal) =>
        Assert.Equal(refusal, _reason.Of(new PendingRequest(null!, At(10), 0, isHeld), TestMembers.Cluster(3)));

    [Theory]
    [InlineData(9,  Refusal.TimeoutLeaderFailed)]
    [InlineData(7,  Refusal.Timeout)]
    [InlineData(11, Refusal.Timeout)]
    public void A_request_that_began_during_an_election_reports_that_the_leader_failed(int started, Refusal refusal)
    {
        _status.Leader = Other;
        _status.LeaderSince = At(10);
        _transport.Active[Other] = At(1);
        Assert.Equal(refusal, Of(started));
    }

    [Theory]
    [InlineData(19, Refusal.Timeout)]
    [InlineData(21, Refusal.TimeoutConnectionLost)] // Connected again only since then.
    [InlineData(0,  Refusal.TimeoutConnectionLost)]
    public void A_follower_reports_that_it_lost_the_connection_to_its_leader(int active, Refusal refusal)
    {
        _status.Leader = Other;
        Hear(Other, active);
        Assert.Equal(refusal, Of(20));
    }

    [Theory]
    [InlineData(1, 0, Refusal.Timeout)]
    [InlineData(0, 0, Refusal.TimeoutConnectionLost)]
    [InlineData(1, 1, Refusal.Timeout)]
    public void A_leader_reports_that_it_lost_the_connection_to_its_quorum(int first, int second, Refusal refusal)
    {
        _status.Leader = TestMembers.Self;
        Hear(Other, first);
        Hear(new MemberId(3), second);
        Assert.Equal(refusal, Of(20));
    }

    private static long At(int seconds) => seconds * TimeSpan.TicksPerSecond;

    private void Hear(MemberId member, int since)
    {
        if (since > 0)
        {
            _transport.Active[member] = At(since);
        }
    }

    private Refusal Of(int started) =>
        _reason.Of(new PendingRequest(null!, At(started), 0), TestMembers.Cluster(3)); // The waiter is not used.
}
