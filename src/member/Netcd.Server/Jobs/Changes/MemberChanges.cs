using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.ConfChanges;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Proposals;
using Netcd.Server.Loops.Shared;
using Netcd.State.Machine.Membership;
using Netcd.Store.Auth;

namespace Netcd.Server.Jobs.Changes;

/// <summary>Adds, removes, updates and promotes members. Thread safe.</summary>
public sealed class MemberChanges
{
    private readonly MemberCore _core;
    private readonly RequestIntake _intake;
    private readonly ChangeAttempts _attempts;
    private readonly LearnerChanges _learners;
    private readonly LeaderLookup _leaders;
    private readonly PeerPrograms _peers;
    private readonly Func<AuthState> _auth;
    private readonly ReconfigurationCheck _reconfiguration;
    private Func<string?, CancellationToken, Task<Refusal>>? _promotionJudge;

    internal MemberChanges(
        MemberCore core, RequestIntake intake, LearnerChanges learners, LeaderLookup leaders, PeerPrograms peers,
        Func<AuthState> auth)
    {
        _peers = peers;
        _core = core;
        _intake = intake;
        _attempts = new ChangeAttempts(core, intake);
        _learners = learners;
        _leaders = leaders;
        _auth = auth;
        _reconfiguration = new ReconfigurationCheck(new PeerHealth(core.Id, core.Options.Transport), core.Options.Time);
    }

    // It could send a new member no snapshot, and beside a second voter it would go into quarantine.
    private bool MayGrow => !_core.State.ToleratesDamage || _core.Damage.IsDatabaseSound;

    /// <summary>
    /// Adds a member or learner. The form of the URLs was already checked; everything else (duplicates, quorum,
    /// learners) is checked here.
    /// </summary>
    public Task<MemberChange> AddAsync(
        IReadOnlyList<string> peerUrls,
        bool isLearner,
        CancellationToken cancellation) => _attempts.RunAsync(async basis =>
    {
        if (!MayGrow)
        {
            return Reject("add", Refusal.DamagedVoter);
        }

        var urls = ClusterIdentity.Sorted(peerUrls);
        var member = new ClusterMember(NewMemberId(urls), string.Empty, urls, [], isLearner);
        var refusal = await CheckQuorumAsync(
            basis, removed: null, unfit => _reconfiguration.MayAdd(MembersOf(basis), isLearner, unfit));
        if (refusal != Refusal.None)
        {
            return Reject("add", refusal);
        }

        var adding = isLearner
            ? _learners.TryAddAsync(member, basis, cancellation)
            : _attempts.ProposeAsync(ConfChangeType.AddNode, member.Id, MemberJson.Write(member), basis, cancellation);
        return await adding switch
        {
            { Refusal: Refusal.None } change => change with { Member = member },

            // If this member was behind, it has only now learned that the id was removed.
            { Refusal: Refusal.MemberNotFound } when _core.Cluster.IsRemoved(member.Id) => null,
            var other => other,
        };
    });

    public Task<MemberChange> RemoveAsync(
        MemberId id, CancellationToken cancellation) => _attempts.RunAsync(async basis =>
    {
        // Regardless of the flag: the cluster would be lost for good, and an etcd member crashes when it applies this.
        if (basis.Voters is [var only] && only == id)
        {
            _core.Log(RaftLogLevel.Warning, "rejecting member remove request; it is the only voter", ("member-id", id));
            return MemberChange.Refused(Refusal.MemberNotEnoughStarted);
        }

        var refusal = await CheckQuorumAsync(
            basis, removed: id, unfit => _reconfiguration.MayRemove(MembersOf(basis), id, unfit));
        return refusal != Refusal.None
            ? Reject("remove", refusal)
            : await _attempts.ProposeAsync(ConfChangeType.RemoveNode, id, [], basis, cancellation);
    });

    public Task<MemberChange> UpdateAsync(
        MemberId id, IReadOnlyList<string> peerUrls, CancellationToken cancellation) =>
        _attempts.UpdateAsync(id, peerUrls, cancellation);

    /// <param name="id">The learner's id.</param>
    /// <param name="token">
    /// The caller's token, because a leader elsewhere checks the caller again; null if there is none.
    /// </param>
    /// <param name="cancellation">Ends the wait.</param>
    public async Task<MemberChange> PromoteAsync(MemberId id, string? token, CancellationToken cancellation)
    {
        var change = await PromoteHereAsync(id, cancellation);
        if (change.Refusal == Refusal.NotLeader)
        {
            // The leader may run etcd.
            return await _learners.PreparePromotionAsync(id, cancellation) is not Refusal.None and var refusal
                ? Reject("promote", refusal)
                : await PromoteAtLeaderAsync(id, token, cancellation);
        }

        if (change.Refusal == Refusal.None)
        {
            _core.Options.Metrics.LearnersPromoted.Increment();
        }
        else
        {
            _core.Options.Metrics.AddFailedPromotion(change.Refusal);
        }

        return change;
    }

    /// <summary>
    /// Registers the callback that decides, by the token of the request, whether another member may ask for a promotion
    /// here. Without it, none may while auth is on.
    /// </summary>
    public void JudgePromotionsBy(Func<string?, CancellationToken, Task<Refusal>> judge) =>
        Volatile.Write(ref _promotionJudge, judge);

    /// <summary>
    /// Like <see cref="PromoteAsync"/>, on behalf of another member that was asked. Anybody who reaches the peer
    /// port may claim to be a member, so the caller is checked again here.
    /// </summary>
    internal async Task<MemberChange> PromoteForPeerAsync(
        MemberId id, string? token, CancellationToken cancellation)
    {
        if (_auth().IsEnabled)
        {
            var refusal = Volatile.Read(ref _promotionJudge) is { } judge
                ? await judge(token, cancellation)
                : Refusal.InvalidAuthToken;
            if (refusal != Refusal.None)
            {
                return MemberChange.Refused(refusal);
            }
        }

        return await PromoteAsync(id, token, cancellation);
    }

    // etcd counts every connected member, because one that cannot take part has exited. Ours may still be connected.
    // So the voters are asked, but only until enough of them have answered.
    private async Task<Refusal> CheckQuorumAsync(ConfState basis, MemberId? removed, Func<MemberId[], Refusal> check)
    {
        if (!_core.Options.StrictReconfigCheck)
        {
            return Refusal.None;
        }

        var refusal = check([]);
        if (refusal != Refusal.None || _core.Options is not { Transport: { } transport, PeerClient: not null })
        {
            return refusal;
        }

        var open = _core.Cluster.Members
            .Where(member => basis.Voters.Contains(member.Id) && transport.ActiveSince(member.Id) is not null)
            .Select(async member => (member.Id, Standing: await _peers.StandingAsync(member))).ToList();
        var answers = new List<(MemberId Id, LeaderStanding? Standing)>();
        while ((refusal = check(UnfitOf(basis, answers, removed))) != Refusal.None && open.Count > 0)
        {
            var answered = await Task.WhenAny(open);
            open.Remove(answered);
            answers.Add(await answered);
        }

        return refusal;
    }

    // The other voters that have not said that they are fit.
    private MemberId[] UnfitOf(
        ConfState basis, List<(MemberId Id, LeaderStanding? Standing)> answers, MemberId? removed)
    {
        // A member in quarantine stores the log, so it counts for the changes that its repair may need. It cannot stand
        // in for a member that has the data.
        var losesCopy = removed is not null
            && !answers.Exists(voter => voter.Id == removed && voter.Standing is { IsQuarantined: true });
        var fit = from voter in answers
                  where voter.Standing is { IsUnfit: false } known && !(known.IsQuarantined && losesCopy)
                  select voter.Id;
        return [.. basis.Voters.Except([_core.Id, .. fit])];
    }

    // Raft decides who votes. A learner may not be listed as one after an update through etcd.
    private List<ClusterMember> MembersOf(ConfState basis) =>
        [.. _core.Cluster.Members.Select(member => member with { IsLearner = !basis.Voters.Contains(member.Id) })];

    // An id depends on the second, and is never used again. A script can add, remove and add a member in one second.
    private MemberId NewMemberId(IReadOnlyList<string> urls)
    {
        for (var time = _core.Options.Time.GetUtcNow(); ; time = time.AddSeconds(1))
        {
            var id = ClusterIdentity.MemberIdOf(urls, string.Empty, time);
            if (!_core.Cluster.IsRemoved(id))
            {
                return id;
            }
        }
    }

    private MemberChange Reject(string change, Refusal refusal)
    {
        var text = ReconfigurationCheck.Explain(change, refusal);
        _core.Log(RaftLogLevel.Warning, text, ("local-member-id", _core.Id), ("error", refusal));
        return MemberChange.Refused(refusal);
    }

    // Only the leader knows how far a learner is.
    private Task<MemberChange> PromoteHereAsync(MemberId id, CancellationToken cancellation) =>
        _attempts.RunAsync(basis => TryPromoteAsync(id, basis, cancellation));

    private async Task<MemberChange?> TryPromoteAsync(MemberId id, ConfState basis, CancellationToken cancellation)
    {
        var refusal = await _intake.WaitAppliedAsync();
        if (refusal == Refusal.None)
        {
            refusal = LearnerPromotion.Check(await _intake.StatusAsync(), id);
        }

        refusal = refusal == Refusal.None && !MayGrow ? Refusal.DamagedVoter : refusal;
        if (refusal == Refusal.None && _core.Options.StrictReconfigCheck)
        {
            refusal = _reconfiguration.MayPromote(MembersOf(basis));
        }

        if (refusal == Refusal.None)
        {
            refusal = await _learners.PreparePromotionAsync(id, cancellation);
        }

        if (refusal == Refusal.None)
        {
            return await _attempts.ProposeAsync(
                ConfChangeType.AddNode, id, MemberJson.WritePromotion(id), basis, cancellation);
        }

        return refusal == Refusal.NotLeader ? MemberChange.Refused(refusal) : Reject("promote", refusal);
    }

    private Task<MemberChange> PromoteAtLeaderAsync(MemberId id, string? token, CancellationToken cancellation)
    {
        return _leaders.AskAsync(
            (leader, limit) => leader.Id == _core.Id || _core.Options.PeerClient is not { } peers
                ? PromoteHereAsync(id, limit)
                : LeaderLookup.AskUrlsAsync(
                    leader,
                    url => peers.PromoteAsync(url, id, token, limit),
                    IsAnswer,
                    MemberChange.Refused(Refusal.NoLeader)),
            IsAnswer,
            MemberChange.Refused,
            endsWithLeader: false,
            cancellation);

        static bool IsAnswer(MemberChange change) => change.Refusal is Refusal.None or Refusal.LearnerNotReady
            or Refusal.MemberNotFound or Refusal.MemberNotLearner;
    }
}
