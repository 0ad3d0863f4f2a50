using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Base.Records;
using Netcd.Raft.ConfChanges;
using Netcd.Server.Apply;
using Netcd.Server.Membership;
using Netcd.Server.Requests;

namespace Netcd.Server.Boot;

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

    /// <summary>The conf changes up to that entry that were refused. Raft must ignore them, too.</summary>
    internal IReadOnlySet<LogIndex> Refused => _refused;

    /// <param name="start">The membership as of the snapshot; this method changes it.</param>
    /// <param name="snapshot">The snapshot's index.</param>
    /// <param name="entries">The log after the snapshot.</param>
    /// <param name="consistent">The last entry that the database has.</param>
    /// <param name="stored">The membership stored in the database.</param>
    /// <param name="voters">The voters as of the snapshot.</param>
    internal static MembershipHistory Follow(
        MembershipView start,
        LogIndex snapshot,
        IReadOnlyList<Entry> entries,
        LogIndex consistent,
        MembershipView stored,
        IEnumerable<MemberId>? voters = null)
    {
        var history = new MembershipHistory(start, snapshot, stored);
        history._voters.UnionWith(voters ?? []);
        var applied = entries.TakeWhile(entry => entry.Index <= consistent);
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
            history.Follow(entry);
            history.Index = entry.Index;
        }

        return history;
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
