using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Raft;
using Netcd.Server.Loops;
using Netcd.Server.Peers;
using Netcd.Server.Proposals;
using Netcd.Server.Shared;

namespace Netcd.Server.Changes;

/// <summary>
/// Moves the lead to a voter with a higher --leader-priority (ADR 24). A member above 0 asks for the lead, and one
/// below 0 gives it away. So members with 0 do nothing, and may run etcd. One call of <see cref="LookAsync"/> runs at a
/// time; the rest is thread safe.
/// </summary>
internal sealed class LeaderPriority(MemberCore core, RequestIntake intake, PeerPrograms peers)
{
    private const int DoublingsMax = 6;

    // After so many election timeouts without an attempt, the next one does not wait.
    private const int ForgottenTimeouts = 600;

    // A transfer that fails holds up all writes for an election timeout, so each attempt doubles the pause.
    private int _attempts;
    private long _attemptedAt;

    /// <summary>The time between two looks; zero if there is nothing to do.</summary>
    internal TimeSpan Interval => core.Options.LeaderPriority == 0 ? TimeSpan.Zero : core.Options.ElectionTimeout;

    internal LeaderStanding Standing
    {
        get
        {
            var isUnfit = !core.State.IsFitForQuorum;
            return core.State.IsQuarantined
                ? new(int.MinValue, Declines: true, IsQuarantined: true, isUnfit)
                : new(core.Options.LeaderPriority, isUnfit || RestsForDisk || !ReachesAllVoters, IsUnfit: isUnfit);
        }
    }

    // A member that has given up the lead because of its disk leaves it to others for so many election timeouts, and
    // for twice as many after each further time.
    private static int SlowDiskRestTimeouts => Knob.Of(60, least: 2);

    // A member keeps up if it has all committed entries within this time.
    private TimeSpan KeepUpTime => core.Options.ElectionTimeout / 2;

    private bool RestsForDisk => core.Status.SlowDisk is { Terms: > 0 } record
        && !HavePassed(SlowDiskRestTimeouts << Math.Min(record.Terms - 1, DoublingsMax), record.At);

    // A member that reaches only the leader would depose it and then lose the election, or cut another member off.
    private bool ReachesAllVoters => core.Cluster.Configuration.Voters.All(
        voter => voter == core.Id || core.Options.Transport?.ActiveSince(voter) is not null);

    internal async Task LookAsync()
    {
        _attempts = HavePassed(ForgottenTimeouts, _attemptedAt) ? 0 : _attempts;
        var (leader, term) = (core.Status.Leader, core.Status.Term);
        if (leader.IsNone || (_attempts > 0 && !HavePassed(1 << Math.Min(_attempts, DoublingsMax), _attemptedAt)))
        {
            return;
        }

        var target = leader == core.Id ? await SuccessorAsync() : await WantsLeadAsync(leader) ? core.Id : default;
        if (!target.IsNone && (core.Status.Leader, core.Status.Term) == (leader, term)
            && core.State.IsFitForQuorum)
        {
            (_attempts, _attemptedAt) = (_attempts + 1, core.Options.Time.GetTimestamp());
            core.Log(
                RaftLogLevel.Information,
                "transferring leadership to a member with a higher --leader-priority",
                ("local-member-id", core.Id),
                ("current-leader-member-id", leader),
                ("transferee-member-id", target));
            core.Raft.Post(RaftInput.TransferLeader(target));
        }
    }

    private async Task<bool> WantsLeadAsync(MemberId leader)
    {
        if (Standing is not { Priority: > 0, Declines: false } own
            || !core.Cluster.Configuration.Voters.Contains(core.Id)
            || !core.Cluster.TryFind(leader, out var member)
            || await peers.StandingAsync(member) is not { } theirs || theirs.Priority >= own.Priority)
        {
            return false;
        }

        // A quick linearizable read shows that this member keeps up.
        var asked = core.Options.Time.GetTimestamp();
        return await intake.ReadIndexAsync() == Refusal.None && core.Options.Time.GetElapsedTime(asked) < KeepUpTime;
    }

    // The voter with the highest priority above this one's that keeps up; none if there is no such voter.
    private async Task<MemberId> SuccessorAsync()
    {
        var best = (Id: MemberId.None, Priority: core.Options.LeaderPriority);
        foreach (var voter in best.Priority < 0 ? core.Cluster.Configuration.Voters : [])
        {
            if (voter != core.Id && core.Cluster.TryFind(voter, out var member)
                && await peers.StandingAsync(member) is { Declines: false } theirs && theirs.Priority > best.Priority
                && await KeepsUpAsync(voter))
            {
                best = (voter, theirs.Priority);
            }
        }

        return best.Id;
    }

    private async Task<bool> KeepsUpAsync(MemberId voter)
    {
        var (committed, time) = (core.Status.Committed, core.Options.Time);
        for (var asked = time.GetTimestamp(); time.GetElapsedTime(asked) < KeepUpTime;)
        {
            if ((await intake.StatusAsync())?.Progress.Any(one => one.Id == voter && one.Match >= committed) == true)
            {
                return true;
            }

            await Task.Delay(KeepUpTime / 10, time);
        }

        return false;
    }

    private bool HavePassed(int timeouts, long since) =>
        core.Options.Time.GetElapsedTime(since) >= timeouts * core.Options.ElectionTimeout;
}
