using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft;
using Netcd.Raft.ConfChanges;
using Netcd.Server.Loops;
using Netcd.Server.Membership;
using Netcd.Server.Peers;
using Netcd.Server.Versions;

namespace Netcd.Server;

/// <content>
/// Adding and listing learners. Each member checks a change only when it applies it, and etcd 3.5 and 3.6 check
/// learners differently. So the log must get only entries that all members decide alike.
/// </content>
public sealed partial class Member
{
    // 1 while learners are being listed again.
    private int _isListing;

    private PeerPrograms Programs => new(_cluster, _options.PeerClient, _options.RequestTimeout, _options.Time);

    private bool IsBesideEtcd35 => _parts.Checks.OldestEtcd is { IsNone: false, Is36: false };

    // Below cluster version 3.6, netcd accepts a learner if none is listed. etcd 3.6 counts against --max-learners, and
    // includes a learner that an update has taken off netcd's list.
    bool IRaftLoopHost.MayAppendUnchecked(ConfChange change)
    {
        if (change.Type != ConfChangeType.AddLearnerNode || !MemberJson.ListsLearner(change.Context.Span)
            || Release.HasLearnersMax(ClusterVersion) || IsBesideEtcd35
            || _parts.Cluster.Configuration.Learners.Count == 0
            || (_options.LearnersMax <= 1 && Members.Any(one => one.IsLearner)))
        {
            return true;
        }

        LogSecondLearnerRefused();
        return false;
    }

    IReadOnlyList<string> IRaftLoopHost.PeerUrlsOf(MemberId id) =>
        _parts.Cluster.TryFind(id, out var member) ? member.PeerUrls : [];

    // A second learner takes two entries, which netcd members accept whatever their build and their --max-learners are.
    // The first adds a member that learns but is not listed as a learner. An update then lists it as one.
    private async Task<MemberChange?> TryAddLearnerAsync(
        ClusterMember member, ConfState basis, CancellationToken cancellation)
    {
        if (CountLearners(Members, basis) > 0)
        {
            // That learner may be gone already. If no quorum can tell, the local list decides.
            await _cluster.ReadIndexAsync().WaitAsync(cancellation).ConfigureAwait(false);
        }

        var present = Members;
        var learners = CountLearners(present, basis);
        var hasNewRules = Release.HasLearnersMax(ClusterVersion);
        if (learners >= _options.LearnersMax
            || (learners > 0 && !await MayHaveSecondLearnerAsync(hasNewRules).ConfigureAwait(false)))
        {
            var isTaken = present.Any(one => one.PeerUrls.Intersect(member.PeerUrls, StringComparer.Ordinal).Any());
            return MemberChange.Refused(
                present.Any(one => one.Id == member.Id) ? Refusal.MemberExists
                : isTaken ? Refusal.PeerUrlExists : Refusal.TooManyLearners);
        }

        var context = learners == 0 ? MemberJson.Write(member)
            : hasNewRules ? MemberJson.WriteLearnerForEtcd(member)
            : MemberJson.Write(member with { IsLearner = false });
        var change = await TryChangeAsync(ConfChangeType.AddLearnerNode, member.Id, context, basis, cancellation)
            .ConfigureAwait(false);
        return learners > 0 && change?.Refusal == Refusal.None
            ? await UpdateMemberAsync(member.Id, member.PeerUrls, CancellationToken.None).ConfigureAwait(false)
            : change;
    }

    // etcd 3.5 counts only those that it lists. etcd 3.6 may list a learner that this member does not list yet.
    private int CountLearners(IReadOnlyList<ClusterMember> members, ConfState configuration) =>
        members.Count(one => one.IsLearner || (!IsBesideEtcd35 && configuration.Learners.Contains(one.Id)));

    // Below cluster version 3.6 the addition must not list the learner, or etcd 3.5 could not follow the log later.
    // etcd 3.6 would then never list it, and refuse its promotion.
    private async Task<bool> MayHaveSecondLearnerAsync(bool hasNewRules)
    {
        if (!hasNewRules && !await Programs.AreAllNetcdAsync().ConfigureAwait(false))
        {
            LogSecondLearnerRefused();
            return false;
        }

        return !await _versions.HasMemberBelowAsync(Release.FirstWithLearnersMax).ConfigureAwait(false);
    }

    private void LogSecondLearnerRefused() => Log(
        RaftLogLevel.Warning,
        "rejecting member add request; below cluster version 3.6, a second learner needs netcd on all members",
        "cluster-version",
        ClusterVersion);

    // An update through a Go member removes a learner from the list of learners, and from then on no member accepts its
    // promotion. Another update lists it again.
    private Task<MemberChange> ListAsLearnerAsync(
        MemberId id, CancellationToken cancellation) => ChangeAsync(async basis =>
    {
        // The update repeats the peer URLs, so they must be the newest. A netcd leader checks that again.
        var refusal = basis.Learners.Contains(id) && !_parts.Cluster.IsLearner(id)
            ? await _cluster.ReadIndexAsync().WaitAsync(cancellation).ConfigureAwait(false)
            : Refusal.MemberNotLearner;
        if (refusal != Refusal.None || !_parts.Cluster.TryFind(id, out var member) || member.IsLearner)
        {
            return MemberChange.Refused(Refusal.MemberNotLearner);
        }

        var listed = MemberJson.Write(new ClusterMember(id, string.Empty, member.PeerUrls, [], IsLearner: true));
        return await TryChangeAsync(
            ConfChangeType.UpdateNode, id, listed, ChangeBasis.Of(basis, member.PeerUrls), cancellation)
            .ConfigureAwait(false);
    });

    // A leader of etcd 3.6 promotes a learner that it lists without asking anybody, so this cannot wait until then.
    private async Task ListLearnersOfEtcdAsync()
    {
        if (Interlocked.Exchange(ref _isListing, 1) != 0)
        {
            return;
        }

        try
        {
            foreach (var id in _parts.Cluster.Configuration.Learners)
            {
                if (!_parts.Cluster.IsLearner(id) && await Programs.IsLearnerAtNewEtcdAsync(id).ConfigureAwait(false))
                {
                    await ListAsLearnerAsync(id, CancellationToken.None).ConfigureAwait(false);
                }
            }
        }
        finally
        {
            Volatile.Write(ref _isListing, 0);
        }
    }
}
