using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Base.Records;
using Netcd.Raft.ConfChanges;
using Netcd.Server.Apply;
using Netcd.Server.Boot;
using Netcd.Server.Requests;
using Netcd.Server.Versions;
using Netcd.Store.Schema;

namespace Netcd.Server.Membership;

/// <summary>
/// The membership as of the last entry in the database, computed like in etcd 3.5 from the version 2 tree of the newest
/// snapshot and the log after it. Only these are complete. etcd 3.5.1 to 3.5.19 write a member to the database when it
/// is added, and never again. A restore by etcdctl 3.4 writes no member there, and leaves the removed members of the
/// old cluster.
/// </summary>
internal sealed class MembershipHistory
{
    private readonly MembershipView _stored;
    private readonly HashSet<LogIndex> _refused = [];
    private readonly HashSet<MemberId> _voters = [];

    // For each id, the last entry that adds a member with it.
    private readonly Dictionary<MemberId, LogIndex> _lastAdded = [];

    private MembershipHistory(MembershipView start, LogIndex index, MembershipView stored)
    {
        View = start;
        Index = index;
        _stored = stored;
    }

    internal MembershipView View { get; }

    /// <summary>The last entry that the view includes.</summary>
    internal LogIndex Index { get; private set; }

    /// <summary>
    /// The conf changes up to that entry that raft must ignore: they were refused, or the snapshot already has them.
    /// </summary>
    internal IReadOnlySet<LogIndex> Refused => _refused;

    /// <param name="start">The snapshot.</param>
    /// <param name="entries">The log after it.</param>
    /// <param name="database">The database.</param>
    /// <param name="upTo">The last entry to follow; by default the last one that the database has.</param>
    /// <exception cref="CorruptionException">The snapshot or the database has no valid membership.</exception>
    internal static MembershipHistory Follow(
        StartingPoint start, IReadOnlyList<Entry> entries, DatabaseOutline database, LogIndex? upTo = null)
    {
        var (metadata, stored) = (start.Snapshot.Metadata, MembershipStore.Read(database));
        var history = new MembershipHistory(ViewOf(start.Snapshot, stored, database), metadata.Index, stored);
        history._voters.UnionWith(metadata.ConfState.Voters);
        var last = upTo ?? database.ConsistentIndex;
        var applied = entries.TakeWhile(entry => entry.Index <= last);
        foreach (var entry in applied.Where(entry => entry.Type != EntryType.Normal))
        {
            if (MembershipChange.Read(entry) is
                { Type: ConfChangeType.AddNode or ConfChangeType.AddLearnerNode, IsPromotion: false } addition)
            {
                history._lastAdded[addition.Id] = entry.Index;
            }
        }

        foreach (var entry in applied)
        {
            if (entry.Index > start.MembersIndex)
            {
                history.Follow(entry);
            }
            else if (entry.Type != EntryType.Normal)
            {
                history._refused.Add(entry.Index);
            }

            history.Index = entry.Index;
        }

        return history;
    }

    private static MembershipView ViewOf(Snapshot snapshot, MembershipView stored, DatabaseOutline database)
    {
        if (snapshot.IsEmpty)
        {
            return new MembershipView();
        }

        var view = V2Tree.Read(snapshot.Data, $"snapshot {snapshot.Metadata.Index}");
        if (view.Version.Length == 0 && DataVersions.OfBackup(stored.Version, database.StorageVersion) is { } version)
        {
            view.Version = version.ToString();
            view.IsVersionRestored = true;
        }

        return view;
    }

    private void Follow(in Entry entry)
    {
        if (entry.Type != EntryType.Normal)
        {
            Follow(MembershipChange.Read(entry), entry.Index);
        }
        else if (!entry.Data.IsEmpty)
        {
            try
            {
                FollowRequest(entry.Data.Span);
            }
            catch (ProtoException)
            {
                // The applier reports malformed entries.
            }
        }
    }

    private void Follow(in MembershipChange change, LogIndex index)
    {
        var refusal = View.Validate(change);

        // The limit was different on members with --max-learners. Members that were added are in the database. But
        // if a refused learner is added again in the same second, it has the same id.
        if (refusal == Refusal.TooManyLearners && _lastAdded[change.Id] == index
            && (_stored.TryGet(change.Id, out _) || _stored.IsRemoved(change.Id)))
        {
            refusal = Refusal.None;
        }

        if (refusal == Refusal.None)
        {
            View.Apply(change, _voters.Contains(change.Id));
            if (change.Type == ConfChangeType.AddNode)
            {
                _voters.Add(change.Id);
            }
        }
        else
        {
            _refused.Add(index);
        }
    }

    private void FollowRequest(ReadOnlySpan<byte> message)
    {
        InternalRequestView request;
        try
        {
            request = InternalRequestView.Parse(message);
        }
        catch (ProtoException)
        {
            FollowV2(message);
            return;
        }

        switch (request.Kind)
        {
            case InternalRequestKind.V2:
                FollowV2(request.Message);
                break;
            case InternalRequestKind.ClusterVersionSet:
                View.Version = MembershipRequests.DecodeVersion(request.Message);
                break;
            case InternalRequestKind.ClusterMemberAttributesSet:
                var (id, name, urls) = MembershipRequests.DecodeAttributes(request.Message);
                View.TrySetAttributes(id, name, urls);
                break;
        }
    }

    private void FollowV2(ReadOnlySpan<byte> message)
    {
        var request = V2Request.Parse(message);
        if (request.TryReadAttributes(out var member))
        {
            View.TrySetAttributes(member.Id, member.Name, member.ClientUrls);
        }
        else if (request.SetsVersion)
        {
            View.Version = request.Text;
        }
    }
}
