using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft;
using Netcd.Raft.ConfChanges;
using Netcd.Server.Membership;
using Netcd.Server.Peers;
using Netcd.Server.Proposals;
using Netcd.Server.Shared;
using Netcd.Server.Versions;

namespace Netcd.Server.Changes;

/// <summary>
/// Adds and lists learners. Each member checks a change only when it applies it, and etcd 3.5 and 3.6 check learners
/// differently. So the log must get only entries that all members decide alike. Thread safe.
/// </summary>
internal sealed class LearnerChanges(
    MemberCore core, RequestIntake intake, PeerPrograms programs, VersionMonitor versions) : IChangeRules
{
    private readonly ChangeAttempts _attempts = new(core, intake);

    // 1 while learners are being listed again.
    private int _isListing;

    private bool IsBesideEtcd35 => core.Parts.Checks.OldestEtcd is { IsNone: false, Is36: false };

    // Below cluster version 3.6, netcd accepts a learner if none is listed. etcd 3.6 counts against --max-learners, and
    // includes a learner that an update has taken off netcd's list.
    public bool MayAppendUnchecked(ConfChange change)
    {
        if (change.Type != ConfChangeType.AddLearnerNode || !MemberJson.ListsLearner(change.Context.Span)
            || Release.HasLearnersMax(core.ClusterVersion) || IsBesideEtcd35
            || core.Parts.Cluster.Configuration.Learners.Count == 0
            || (core.Options.LearnersMax <= 1 && core.Members.Any(one => one.IsLearner)))
        {
            return true;
        }

        LogSecondLearnerRefused();
        return false;
    }

    public IReadOnlyList<string> PeerUrlsOf(MemberId id) =>
        core.Parts.Cluster.TryFind(id, out var member) ? member.PeerUrls : [];

    // A second learner takes two entries, which netcd members accept whatever their build and their --max-learners are.
    // The first adds a member that learns but is not listed as a learner. An update then lists it as one.
    internal async Task<MemberChange?> TryAddAsync(
        ClusterMember member, ConfState basis, CancellationToken cancellation)
    {
        if (CountLearners(core.Members, basis) > 0)
        {
            // That learner may be gone already. If no quorum can tell, the local list decides.
            await intake.ReadIndexAsync().WaitAsync(cancellation);
        }

        var present = core.Members;
        var learners = CountLearners(present, basis);
        var hasNewRules = Release.HasLearnersMax(core.ClusterVersion);
        if (learners >= core.Options.LearnersMax
            || (learners > 0 && !await MayHaveSecondLearnerAsync(hasNewRules)))
        {
            var isTaken = present.Any(one => one.PeerUrls.Intersect(member.PeerUrls, StringComparer.Ordinal).Any());
            return MemberChange.Refused(
                present.Any(one => one.Id == member.Id) ? Refusal.MemberExists
                : isTaken ? Refusal.PeerUrlExists : Refusal.TooManyLearners);
        }

        var context = learners == 0 ? MemberJson.Write(member)
            : hasNewRules ? MemberJson.WriteLearnerForEtcd(member)
            : MemberJson.Write(member with { IsLearner = false });
        var change = await _attempts.ProposeAsync(
            ConfChangeType.AddLearnerNode, member.Id, context, basis, cancellation);
        return learners > 0 && change?.Refusal == Refusal.None
            ? await _attempts.UpdateAsync(member.Id, member.PeerUrls, CancellationToken.None)
            : change;
    }

    // etcd 3.5 counts only those that it lists. etcd 3.6 may list a learner that this member does not list yet.
    private int CountLearners(IReadOnlyList<ClusterMember> members, ConfState configuration) =>
        members.Count(one => one.IsLearner || (!IsBesideEtcd35 && configuration.Learners.Contains(one.Id)));

    // Below cluster version 3.6 the addition must not list the learner, or etcd 3.5 could not follow the log later.
    // etcd 3.6 would then never list it, and refuse its promotion.
    private async Task<bool> MayHaveSecondLearnerAsync(bool hasNewRules)
    {
        if (!hasNewRules && !await programs.AreAllNetcdAsync())
        {
            LogSecondLearnerRefused();
            return false;
        }

        return !await versions.HasMemberBelowAsync(Release.FirstWithLearnersMax);
    }

    private void LogSecondLearnerRefused() => core.Log(
        RaftLogLevel.Warning,
        "rejecting member add request; below cluster version 3.6, a second learner needs netcd on all members",
        ("cluster-version", core.ClusterVersion));

    // An update through a Go member removes a learner from the list of learners, and from then on no member accepts its
    // promotion. Another update lists it again.
    internal Task<MemberChange> ListAsync(
        MemberId id, CancellationToken cancellation) => _attempts.RunAsync(async basis =>
    {
        // The update repeats the peer URLs, so they must be the newest. A netcd leader checks that again.
        var refusal = basis.Learners.Contains(id) && !core.Parts.Cluster.IsLearner(id)
            ? await intake.ReadIndexAsync().WaitAsync(cancellation)
            : Refusal.MemberNotLearner;
        if (refusal != Refusal.None || !core.Parts.Cluster.TryFind(id, out var member) || member.IsLearner)
        {
            return MemberChange.Refused(Refusal.MemberNotLearner);
        }

        var listed = MemberJson.Write(new ClusterMember(id, string.Empty, member.PeerUrls, [], IsLearner: true));
        return await intake.ProposeChangeAsync(
            ConfChangeType.UpdateNode, id, listed, ChangeBasis.Of(basis, member.PeerUrls), cancellation);
    });

    // A leader of etcd 3.6 promotes a learner that it lists without asking anybody, so this cannot wait until then.
    internal async Task ListThoseOfEtcdAsync()
    {
        if (Interlocked.Exchange(ref _isListing, 1) != 0)
        {
            return;
        }

        try
        {
            foreach (var id in core.Parts.Cluster.Configuration.Learners)
            {
                if (!core.Parts.Cluster.IsLearner(id) && await programs.IsLearnerAtNewEtcdAsync(id))
                {
                    await ListAsync(id, CancellationToken.None);
                }
            }
        }
        finally
        {
            Volatile.Write(ref _isListing, 0);
        }
    }
}
