using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.ConfChanges;
using Netcd.Server.Jobs.Versions;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Proposals;
using Netcd.Server.Loops.Shared;
using Netcd.State.Machine.Membership;
using Netcd.State.Machine.Versions;

namespace Netcd.Server.Jobs.Changes;

/// <summary>
/// Adds and lists learners. Each member checks a change only when it applies it, and etcd 3.5 and 3.6 check learners
/// differently. So the log must get only entries that all members decide alike. Thread safe.
/// </summary>
/// <remarks>
/// netcd members accept a second learner that netcd has added, whatever their flag says. The member that was asked has
/// counted the learners, and a netcd leader confirms that they have not changed. A snapshot keeps the entry from later
/// readers. Below cluster version 3.6, a leader replaces a second learner that etcd 3.6 has forwarded by an entry that
/// all members refuse, because only etcd would accept it.
/// <para>
/// An update lists a learner again only if all members list it afterwards. Under an etcd leader, it can undo another
/// update at the same moment.
/// </para>
/// </remarks>
internal sealed class LearnerChanges(
    MemberCore core, RequestIntake intake, PeerPrograms programs, VersionMonitor versions) : IChangeRules
{
    private readonly ChangeAttempts _attempts = new(core, intake);

    // 1 while learners are being listed again.
    private int _isListing;

    // The list of members that was compared with those of the others. There is a new list after each change.
    private IReadOnlyList<ClusterMember>? _compared;

    private bool IsBesideEtcd35 => core.Releases.OldestEtcd is { IsNone: false, Is36: false };

    // Below cluster version 3.6, netcd accepts a learner if none is listed. etcd 3.6 counts against --max-learners, and
    // includes a learner that an update has taken off netcd's list.
    public bool MayAppendUnchecked(ConfChange change)
    {
        if (change.Type != ConfChangeType.AddLearnerNode || !MemberJson.ListsLearner(change.Context.Span)
            || Release.HasLearnersMax(core.Cluster.Version) || IsBesideEtcd35
            || core.Cluster.Configuration.Learners.Count == 0
            || (core.Options.LearnersMax <= 1 && core.Cluster.Members.Any(one => one.IsLearner)))
        {
            return true;
        }

        LogSecondLearnerRefused();
        return false;
    }

    public IReadOnlyList<string> PeerUrlsOf(MemberId id) =>
        core.Cluster.TryFind(id, out var member) ? member.PeerUrls : [];

    internal async Task<MemberChange?> TryAddAsync(
        ClusterMember member, ConfState basis, CancellationToken cancellation)
    {
        if (CountLearners(core.Cluster.Members, basis) > 0)
        {
            // That learner may be gone already. If no quorum can tell, the local list decides.
            await intake.ReadIndexAsync().WaitAsync(cancellation);
        }

        var present = core.Cluster.Members;
        var learners = CountLearners(present, basis);
        var hasNewRules = Release.HasLearnersMax(core.Cluster.Version);
        if (learners >= core.Options.LearnersMax
            || (learners > 0 && !await MayHaveSecondLearnerAsync(hasNewRules)))
        {
            var isTaken = present.Any(one => one.PeerUrls.Intersect(member.PeerUrls, StringComparer.Ordinal).Any());
            return MemberChange.Refused(
                present.Any(one => one.Id == member.Id) ? Refusal.MemberExists
                : isTaken ? Refusal.PeerUrlExists : Refusal.TooManyLearners);
        }

        var context = learners == 0 ? MemberJson.Write(member) : MemberJson.WriteCountedLearner(member);
        return await _attempts.ProposeAsync(ConfChangeType.AddLearnerNode, member.Id, context, basis, cancellation);
    }

    // etcd 3.5 counts only those that it lists. etcd 3.6 may list a learner that this member does not list yet.
    private int CountLearners(IReadOnlyList<ClusterMember> members, ConfState configuration) =>
        members.Count(one => one.IsLearner || (!IsBesideEtcd35 && configuration.Learners.Contains(one.Id)));

    // Below cluster version 3.6, a member that does not answer may run etcd 3.5, which would refuse the entry.
    private async Task<bool> MayHaveSecondLearnerAsync(bool hasNewRules)
    {
        if (hasNewRules ? await programs.HasOlderNetcdAsync() : !await programs.AllAcceptCountedLearnersAsync())
        {
            LogSecondLearnerRefused();
            return false;
        }

        return !await versions.HasMemberBelowAsync(Release.FirstWithLearnersMax);
    }

    private void LogSecondLearnerRefused() => core.Log(
        RaftLogLevel.Warning,
        "rejecting member add request; below cluster version 3.6, a second learner needs netcd on all members, "
        + "and at any version the netcd members must run this release",
        ("cluster-version", core.Cluster.Version));

    /// <summary>
    /// Makes all members list a learner as one, because the others would refuse its promotion. An update through etcd
    /// takes it off the list of older releases. Returns why that is not possible.
    /// </summary>
    internal async Task<Refusal> PreparePromotionAsync(MemberId id, CancellationToken cancellation)
    {
        var cluster = core.Cluster;
        if (!cluster.Configuration.Learners.Contains(id))
        {
            return Refusal.None;
        }

        var listings = await programs.ListingsAsync(id).WaitAsync(cancellation);
        if (listings.Exists(static one => one is { IsLearner: false, IsFixed: true }))
        {
            core.Log(
                RaftLogLevel.Warning,
                "an etcd member does not list this learner as one, and would refuse its promotion; "
                + "remove the learner and add it again",
                ("member-id", id));
            return Refusal.MemberNotLearner;
        }

        return cluster.IsLearner(id) && listings.TrueForAll(static one => one.IsLearner)
            ? Refusal.None
            : (await ListAsync(id, isLearner: true, static () => true, cancellation)).Refusal;
    }

    /// <summary>
    /// Lists a learner again if members disagree on it. An etcd leader promotes it without asking anybody, so this
    /// cannot wait until then. Such a leader also appends an update that has crossed the promotion, which is corrected.
    /// </summary>
    internal async Task ListAlikeAsync()
    {
        var (cluster, members) = (core.Cluster, core.Cluster.Members);
        if (core.Status.Leader.IsNone || Interlocked.Exchange(ref _isListing, 1) != 0)
        {
            return;
        }

        try
        {
            foreach (var id in cluster.Configuration.Voters.Intersect(cluster.UpdatedAsLearners))
            {
                await ListAsync(
                    id, isLearner: false, () => cluster.UpdatedAsLearners.Contains(id), CancellationToken.None);
            }

            // Only older releases take a learner off their list that is on ours.
            var mayDiffer = !ReferenceEquals(members, _compared) && core.Releases.Followed.UpdatesRole;
            var isDone = true;
            foreach (var id in cluster.Configuration.Learners.Where(id => mayDiffer || !cluster.IsLearner(id)))
            {
                isDone &= await ListAlikeAsync(id);
            }

            _compared = mayDiffer && isDone ? members : _compared;
        }
        finally
        {
            Volatile.Write(ref _isListing, 0);
        }
    }

    // Returns false if it must be tried again.
    private async Task<bool> ListAlikeAsync(MemberId id)
    {
        var listings = await programs.ListingsAsync(id);

        // After an update that lists the learner, a member that disagrees is only behind.
        bool Differs() => !listings.Exists(static one => one is { IsLearner: false, IsFixed: true })
            && (core.Cluster.IsLearner(id)
                ? listings.Exists(static one => !one.IsLearner) && !core.Cluster.UpdatedAsLearners.Contains(id)
                : listings.Exists(static one => one.IsFixed));
        return Differs()
            ? (await ListAsync(id, isLearner: true, Differs, CancellationToken.None)).Refusal == Refusal.None
            : listings.Count > 0;
    }

    private Task<MemberChange> ListAsync(
        MemberId id,
        bool isLearner,
        Func<bool> isNeeded,
        CancellationToken cancellation) => _attempts.RunAsync(async basis =>
    {
        // The update repeats the peer URLs, so they must be the newest. A netcd leader checks that again.
        var refusal = await intake.ReadIndexAsync().WaitAsync(cancellation);
        if (refusal != Refusal.None || !core.Cluster.TryFind(id, out var member))
        {
            return MemberChange.Refused(refusal != Refusal.None ? refusal : Refusal.MemberNotFound);
        }

        if (core.Cluster.Configuration.Learners.Contains(id) != isLearner || !isNeeded())
        {
            return MemberChange.Refused(Refusal.MemberNotLearner);
        }

        var listed = MemberJson.Write(new ClusterMember(id, string.Empty, member.PeerUrls, [], isLearner));
        return await intake.ProposeChangeAsync(
            ConfChangeType.UpdateNode, id, listed, ChangeBasis.Of(basis, member.PeerUrls), cancellation);
    });
}
