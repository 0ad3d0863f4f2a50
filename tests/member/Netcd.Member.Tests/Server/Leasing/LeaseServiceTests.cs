using Netcd.Base;
using Netcd.Server.Jobs.Leasing;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Tests.Peers;
using Netcd.Store.Leases;
using Netcd.TestKit;

namespace Netcd.Server.Tests.Leasing;

public sealed class LeaseServiceTests
{
    private static readonly LeaseId Lease = new(7);

    private readonly ManualTime _time = new();
    private readonly FakeLeaseHost _host = new();
    private readonly FakePeerClient _peers = new();
    private readonly Lessor _lessor;
    private readonly LeaderLookup _leaders;
    private readonly LeaseService _leases;

    public LeaseServiceTests()
    {
        _lessor = new Lessor(new NoLeaseStore(), new LessorOptions { CheckpointsEnabled = true }, _time);
        _lessor.Promote(TimeSpan.Zero);
        _lessor.Grant(Lease, 60, out _);
        _leaders = new LeaderLookup(_host, _time, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(7));
        _leases = new LeaseService(_host, _lessor, _peers, _leaders, new LeadershipProof(_host, _time, TimeSpan.FromSeconds(1)));
    }

    [Fact]
    public async Task The_only_voter_renews_at_once_without_asking_anybody()
    {
        (_host.IsSoleLeader, _host.Read) = (true, static () => Refusal.Timeout);
        var renewing = _leases.RenewAsync(Lease, CancellationToken.None).AsTask();
        Assert.True(renewing.IsCompletedSuccessfully);
        Assert.Equal(new PeerLeaseRenewal(Refusal.None, 60), await renewing);
        Assert.Empty(_peers.Asked);
    }

    // A follower's renewal never takes the shortcut, so it is the model. Each bit is one reason to wait or to refuse.
    [Fact]
    public async Task A_renewal_without_waiting_has_the_result_of_the_long_way_in_every_state()
    {
        for (var state = 0; state < 128; state++)
        {
            var expected = await new LeaseServiceTests().RenewInAsync(state, static leases => leases.RenewHereAsync(Lease, default));
            Assert.Equal((state, expected), (state, await new LeaseServiceTests().RenewInAsync(state, static leases => leases.RenewAsync(Lease, default))));
        }
    }

    [Theory]
    [InlineData(7, false, Refusal.None)]
    [InlineData(7, true,  Refusal.TimeoutWaitAppliedIndex)]
    [InlineData(8, false, Refusal.TimeoutWaitAppliedIndex)]
    public async Task A_renewal_a_time_to_live_and_their_proof_pass_the_applier_only_for_a_known_lease_that_stays(
        long lease, bool isRevoking, Refusal expected)
    {
        (_host.IsCaughtUp, _host.Applied, _host.IsRevoking) = (false, Refusal.TimeoutWaitAppliedIndex, isRevoking);
        (_host.Read, _host.Confirm) = (static () => Refusal.Timeout, static () => Refusal.None);
        var proof = new LeadershipProof(_host, _time, TimeSpan.FromSeconds(1));
        var leases = new LeaseService(_host, _lessor, _peers, _leaders, proof);

        // The second renewal has the proof of the first.
        Assert.Equal(expected, (await leases.RenewHereAsync(new LeaseId(lease), default)).Refusal);
        Assert.Equal(expected, (await leases.RenewAsync(new LeaseId(lease), default)).Refusal);
        Assert.Equal(expected, (await leases.TimesHereAsync(new LeaseId(lease), withKeys: false)).Refusal);
    }

    // A new leader may not have applied the grant yet, and a former one may never have received it.
    [Fact]
    public async Task Only_the_primary_lessor_says_that_a_lease_does_not_exist()
    {
        _lessor.Demote();
        Assert.Equal(Refusal.NotPrimaryLessor, (await _leases.TimesHereAsync(new LeaseId(8), false)).Refusal);
    }

    [Fact]
    public async Task An_unknown_lease_is_not_found()
    {
        Assert.Equal(Refusal.LeaseNotFound, (await _leases.RenewAsync(new LeaseId(8), default)).Refusal);
        Assert.Equal(Refusal.LeaseNotFound, (await _leases.TimesAsync(new LeaseId(8), true, default)).Refusal);
    }

    [Theory]
    [InlineData(Refusal.Timeout, Refusal.NotPrimaryLessor, Refusal.LeaderChanged)]
    [InlineData(Refusal.Stopped, Refusal.Stopped,          Refusal.Stopped)]
    public async Task A_leader_that_cannot_confirm_its_leadership_answers_for_no_lease(Refusal read, Refusal ofRenewal, Refusal ofTimes)
    {
        _host.Read = () => read;
        Assert.Equal(ofRenewal, (await _leases.RenewAsync(Lease, default)).Refusal);
        Assert.Equal(ofTimes, (await _leases.TimesAsync(Lease, false, default)).Refusal);
        Assert.Empty(_peers.Asked);
    }

    [Fact]
    public async Task A_leader_that_is_deposed_and_elected_again_during_a_renewal_repeats_it()
    {
        _host.Read = () =>
        {
            (_host.Term, _host.Read) = (new Term(4), static () => Refusal.None);
            _lessor.BeginRevoke(Lease, out _);
            _lessor.CompleteRevoke(Lease);
            return Refusal.None;
        };
        Assert.Equal(Refusal.LeaseNotFound, (await _leases.RenewAsync(Lease, default)).Refusal);
    }

    // Clients retry after this refusal.
    [Fact]
    public async Task A_leader_that_steps_down_during_a_renewal_says_that_there_is_no_leader()
    {
        _host.Read = () =>
        {
            _host.Leader = MemberId.None;
            return Refusal.LeaderChanged;
        };
        var renewing = _leases.RenewAsync(Lease, default).AsTask();
        Assert.True(renewing.IsCompleted);
        Assert.Equal(Refusal.NoLeader, (await renewing).Refusal);
        Assert.Empty(_peers.Asked);
    }

    // The lease may be alive at the successor, and this leader will never revoke it.
    [Fact]
    public async Task A_leader_that_hangs_refuses_the_renewal_of_a_lease_that_it_takes_for_expired()
    {
        _time.Advance(TimeSpan.FromSeconds(61));
        _host.Read = static () => Refusal.Timeout;
        var renewing = _leases.RenewAsync(Lease, default).AsTask();
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(Refusal.NotPrimaryLessor, (await renewing.WaitAsync(TimeSpan.FromMinutes(1))).Refusal);
    }

    // A follower whose own disk hangs does not learn of the successor, and keeps asking the former leader.
    [Theory]
    [InlineData(7)]
    [InlineData(8)]
    public async Task A_leader_that_cannot_confirm_its_leadership_answers_no_renewal_of_a_follower(long lease)
    {
        _host.Read = static () => Refusal.Timeout;
        Assert.Equal(Refusal.NotPrimaryLessor, (await _leases.RenewHereAsync(new LeaseId(lease), default)).Refusal);
    }

    [Theory]
    [InlineData(0,   999,  Refusal.None)]
    [InlineData(0,   1000, Refusal.NotPrimaryLessor)]
    [InlineData(900, 99,   Refusal.None)]
    [InlineData(900, 100,  Refusal.NotPrimaryLessor)]
    public async Task A_confirmation_lasts_for_an_election_timeout_from_the_question(int answerMs, int laterMs, Refusal expected)
    {
        _host.Read = () =>
        {
            _time.Advance(TimeSpan.FromMilliseconds(answerMs));
            return Refusal.None;
        };
        Assert.Equal(60, (await _leases.RenewAsync(Lease, default)).TtlSeconds);
        _host.Read = static () => Refusal.Timeout;
        _time.Advance(TimeSpan.FromMilliseconds(laterMs));
        Assert.Equal(expected, (await _leases.RenewAsync(Lease, default)).Refusal);
    }

    // A successor may have granted the lease since the last confirmation.
    [Fact]
    public async Task An_earlier_confirmation_does_not_prove_that_a_lease_is_missing()
    {
        Assert.Equal(60, (await _leases.RenewAsync(Lease, default)).TtlSeconds);
        _host.Read = static () => Refusal.Timeout;
        Assert.Equal(Refusal.NotPrimaryLessor, (await _leases.RenewHereAsync(new LeaseId(8), default)).Refusal);
        Assert.Equal(Refusal.NotPrimaryLessor, (await _leases.TimesHereAsync(new LeaseId(8), false)).Refusal);
        Assert.Equal(Refusal.None, (await _leases.TimesHereAsync(Lease, false)).Refusal);
    }

    [Fact]
    public async Task A_leader_that_pauses_after_its_confirmation_reports_the_time_from_before()
    {
        _host.Read = () =>
        {
            _time.Advance(TimeSpan.FromSeconds(100));
            return Refusal.None;
        };
        Assert.Equal(60, (await _leases.TimesAsync(Lease, false, default)).TtlSeconds);
    }

    [Fact]
    public async Task A_lease_does_not_expire_while_its_renewal_waits_for_the_quorum()
    {
        _time.Advance(TimeSpan.FromSeconds(59));
        _host.Read = () =>
        {
            _time.Advance(TimeSpan.FromSeconds(2));
            return Refusal.None;
        };
        var renewing = _leases.RenewAsync(Lease, default).AsTask();
        Assert.True(renewing.IsCompleted);
        Assert.Equal(60, (await renewing).TtlSeconds);
    }

    [Theory]
    [InlineData(Refusal.None)]
    [InlineData(Refusal.LeaderChanged)]
    public async Task A_leader_that_finds_that_it_was_replaced_asks_the_new_one(Refusal read)
    {
        _host.Read = () =>
        {
            _host.Leader = new MemberId(2);
            return read;
        };
        _peers.Renewals = _ => new PeerLeaseRenewal(Refusal.None, 42);
        Assert.Equal(42, (await _leases.RenewAsync(Lease, default)).TtlSeconds);
        Assert.Equal(["http://m2"], _peers.Asked);
    }

    [Fact]
    public async Task A_leader_that_confirms_its_leadership_renews_leases()
    {
        Assert.Equal(60, (await _leases.RenewAsync(Lease, default)).TtlSeconds);
    }

    [Fact]
    public async Task A_member_that_has_not_applied_a_revocation_answers_no_request_for_that_lease()
    {
        _host.IsRevoking = true;
        _host.IsCaughtUp = false;
        _host.Applied = Refusal.TimeoutWaitAppliedIndex;
        Assert.Equal(_host.Applied, (await _leases.RenewAsync(Lease, default)).Refusal);
        Assert.Equal(_host.Applied, (await _leases.RenewHereAsync(Lease, default)).Refusal);
        Assert.Equal(_host.Applied, (await _leases.TimesAsync(Lease, true, default)).Refusal);
        _host.Applied = Refusal.None;
        Assert.Equal(60, (await _leases.RenewAsync(Lease, default)).TtlSeconds);
    }

    [Fact]
    public async Task A_follower_asks_the_leader()
    {
        _host.Leader = new MemberId(2);
        _lessor.Demote();
        _peers.Renewals = _ => new PeerLeaseRenewal(Refusal.None, 42);
        _peers.Times = _ => new PeerLeaseTimes(Refusal.None, 30, 42, []);
        Assert.Equal(42, (await _leases.RenewAsync(Lease, default)).TtlSeconds);
        Assert.Equal(30, (await _leases.TimesAsync(Lease, false, default)).TtlSeconds);
        Assert.Equal(["http://m2", "http://m2"], _peers.Asked);
        _peers.Renewals = _ => new PeerLeaseRenewal(Refusal.LeaseNotFound, 0);
        Assert.Equal(Refusal.LeaseNotFound, (await _leases.RenewAsync(Lease, default)).Refusal);
    }

    [Fact]
    public async Task A_follower_asks_again_when_the_leader_moves()
    {
        _host.Leader = new MemberId(2);
        _lessor.Demote();
        _peers.Renewals = url =>
        {
            _host.Leader = new MemberId(3);
            return url == "http://m3"
                ? new PeerLeaseRenewal(Refusal.None, 42)
                : new PeerLeaseRenewal(Refusal.NotPrimaryLessor, 0);
        };
        var renewing = _leases.RenewAsync(Lease, default).AsTask();
        await AdvanceUntilAsync(renewing);
        Assert.Equal(42, (await renewing).TtlSeconds);
        Assert.Equal(["http://m2", "http://m3"], _peers.Asked);
    }

    [Fact]
    public async Task A_follower_does_not_wait_for_a_hung_leader_when_there_is_another()
    {
        _host.Leader = new MemberId(2);
        _lessor.Demote();
        _peers.HungUrl = "http://m2";
        _peers.Renewals = _ => new PeerLeaseRenewal(Refusal.None, 42);
        var renewing = _leases.RenewAsync(Lease, default).AsTask();
        Assert.Equal(["http://m2"], _peers.Asked);
        _host.Leader = new MemberId(3);
        _leaders.LeaderChanged();
        while (!renewing.IsCompleted)
        {
            _time.Advance(TimeSpan.FromMilliseconds(1));
            await Task.Delay(1);
        }

        Assert.Equal(42, (await renewing).TtlSeconds);
        Assert.Equal(["http://m2", "http://m3"], _peers.Asked);
    }

    [Fact]
    public async Task A_new_leader_renews_as_soon_as_its_lessor_is_primary()
    {
        _lessor.Demote();
        var renewing = _leases.RenewAsync(Lease, default).AsTask();
        Assert.False(renewing.IsCompleted);
        _lessor.Promote(TimeSpan.FromSeconds(1));
        await AdvanceUntilAsync(renewing);
        Assert.Equal(60, (await renewing).TtlSeconds);
        Assert.Empty(_peers.Asked);
    }

    // The service looks at the leader twice before the lessor refuses, and again right after.
    [Fact]
    public async Task A_renewal_is_repeated_if_the_lessor_is_promoted_right_after_it_has_refused()
    {
        _lessor.Demote();
        var asked = 0;
        _host.AskedForLeader = () =>
        {
            if (++asked == 3)
            {
                _lessor.Promote(TimeSpan.Zero);
            }
        };
        Assert.Equal(new PeerLeaseRenewal(Refusal.None, 60), await _leases.RenewAsync(Lease, default));
    }

    [Theory]
    [InlineData(0, Refusal.NoLeader)] // No leader is known.
    [InlineData(9, Refusal.NoLeader)] // The leader is not a member yet.
    [InlineData(2, Refusal.Timeout)]  // The leader does not answer.
    public async Task Requests_that_find_no_leader_end_after_the_request_timeout(ulong leader, Refusal refusal)
    {
        _host.Leader = new MemberId(leader);
        _lessor.Demote();
        var renewing = _leases.RenewAsync(Lease, default).AsTask();
        var asking = _leases.TimesAsync(Lease, false, default).AsTask();
        for (var passed = 0; passed < 6900; passed += 100)
        {
            _time.Advance(TimeSpan.FromMilliseconds(100));
            await Task.Yield();
        }

        Assert.False(renewing.IsCompleted || asking.IsCompleted);
        await AdvanceUntilAsync(Task.WhenAll(renewing, asking));
        Assert.Equal((refusal, refusal), ((await renewing).Refusal, (await asking).Refusal));
    }

    [Fact]
    public async Task A_cancelled_request_ends()
    {
        _host.Leader = MemberId.None;
        using var cancellation = new CancellationTokenSource();
        var renewing = _leases.RenewAsync(Lease, cancellation.Token).AsTask();
        await cancellation.CancelAsync();
        Assert.Equal(Refusal.NoLeader, (await renewing).Refusal);
    }

    [Fact]
    public async Task Renewal_of_an_expired_lease_is_answered_after_its_revocation()
    {
        _time.Advance(TimeSpan.FromSeconds(61));
        var renewing = _leases.RenewHereAsync(Lease, default).AsTask();
        Assert.False(renewing.IsCompleted);
        _lessor.BeginRevoke(Lease, out _);
        _lessor.CompleteRevoke(Lease);
        Assert.Equal(Refusal.LeaseNotFound, (await renewing).Refusal);
    }

    [Fact]
    public async Task Renewal_of_an_expired_lease_is_sent_to_the_next_leader_if_this_one_is_deposed()
    {
        _time.Advance(TimeSpan.FromSeconds(61));
        _peers.Renewals = _ => new PeerLeaseRenewal(Refusal.None, 42);
        var renewing = _leases.RenewAsync(Lease, default).AsTask();
        Assert.False(renewing.IsCompleted);
        _host.Leader = new MemberId(2);
        _lessor.Demote();
        Assert.Equal(42, (await renewing).TtlSeconds);
    }

    [Fact]
    public async Task A_checkpoint_is_cleared_before_the_lease_has_its_full_time_again()
    {
        _lessor.Checkpoint(Lease, 20);
        var cleared = new List<LeaseId>();
        _host.Cleared = lease =>
        {
            cleared.Add(lease);
            _lessor.Checkpoint(lease, 0);
        };
        Assert.Equal(60, (await _leases.RenewAsync(Lease, default)).TtlSeconds);
        Assert.Equal([Lease], cleared);
    }

    [Fact]
    public async Task Times_include_the_keys_on_request()
    {
        _lessor.Attach(Lease, "a"u8);
        _time.Advance(TimeSpan.FromSeconds(15));
        var times = await _leases.TimesAsync(Lease, true, default);
        Assert.Equal((45L, 60L), (times.TtlSeconds, times.GrantedTtlSeconds));
        Assert.Equal("a"u8.ToArray(), Assert.Single(times.Keys).ToArray());
        Assert.Empty((await _leases.TimesAsync(Lease, false, default)).Keys);
    }

    [Fact]
    public async Task A_lessor_that_is_not_primary_returns_no_times()
    {
        _lessor.Demote();
        Assert.Equal(Refusal.LeaderChanged, (await _leases.TimesAsync(Lease, false, default)).Refusal);
        Assert.Equal(Refusal.NotPrimaryLessor, (await _leases.TimesHereAsync(Lease, false)).Refusal);
    }

    // The code under test waits for the clock, so the clock advances until the task has ended.
    private async Task<(PeerLeaseRenewal Renewal, long Renewed, int Reads)> RenewInAsync(int state, Func<LeaseService, ValueTask<PeerLeaseRenewal>> renew)
    {
        bool Has(int bit) => (state & (1 << bit)) != 0;
        if (Has(0))
        {
            await _leases.TimesHereAsync(Lease, withKeys: false);
        }

        _time.Advance(TimeSpan.FromMilliseconds(Has(1) ? 1000 : 999));
        if (Has(2))
        {
            _lessor.BeginRevoke(Lease, out _);
            _lessor.CompleteRevoke(Lease);
        }

        var reads = 0;
        (_host.IsSoleLeader, _host.IsCaughtUp, _host.Applied) = (Has(3), Has(4), Has(5) ? Refusal.None : Refusal.TimeoutWaitAppliedIndex);
        _host.Read = () =>
        {
            reads++;
            return Has(6) ? Refusal.None : Refusal.Timeout;
        };
        return (await renew(_leases), _lessor.RenewedTotal, reads);
    }

    private async Task AdvanceUntilAsync(Task task)
    {
        for (var steps = 0; !task.IsCompleted && steps < 10_000; steps++)
        {
            _time.Advance(TimeSpan.FromMilliseconds(25));
            await Task.Yield();
        }

        await task.WaitAsync(TimeSpan.FromMinutes(3));
    }
}
