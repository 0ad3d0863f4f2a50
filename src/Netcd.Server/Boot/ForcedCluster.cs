using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.ConfChanges;
using Netcd.Server.Membership;
using Netcd.Server.Shared;
using Netcd.Wal;

namespace Netcd.Server.Boot;

/// <summary>
/// --force-new-cluster: drops uncommitted entries, and appends conf changes, all committed, that add this member if it
/// is missing and remove every other one. Source: CreateConfigChangeEnts of etcd's server/storage/util.go.
/// </summary>
internal static class ForcedCluster
{
    // What etcd gives the member it adds: where it is really reached, nobody needs to know.
    private static readonly string[] PeerUrls = [FlagDefaults.PeerUrl];

    /// <exception cref="MemberStartException">
    /// This member cannot be the only one: it is a learner, was removed, or lacks entries.
    /// </exception>
    internal static (HardState State, IReadOnlyList<Entry> Entries) Rewrite(
        WriteAheadLog log, WalContent content, Snapshot snapshot, MemberId self, MemberParts parts)
    {
        // What is in the backend was committed, even if the log does not state that yet.
        var commit = LogIndex.Max(content.State.Commit, parts.Backend.ConsistentIndex);
        var last = content.Entries.Count > 0 ? content.Entries[^1].Index : snapshot.Metadata.Index;
        if (commit > last)
        {
            // Check this before anything is written: the changes would leave a gap that no later start gets past.
            throw new MemberStartException(
                $"entry {commit} is committed, but the log ends at entry {last}: it cannot form a new cluster. "
                + "Restore the database with 'etcdutl snapshot restore --skip-hash-check' instead");
        }

        var voters = new SortedSet<MemberId>(snapshot.Metadata.ConfState.Voters);
        var learners = new SortedSet<MemberId>(snapshot.Metadata.ConfState.Learners);
        var removed = new HashSet<MemberId>(parts.Cluster.View.Removed);
        var refused = RefusedChanges(content, snapshot, parts);
        var entries = new List<Entry>();
        foreach (var entry in content.Entries)
        {
            // Entries in the log of the only voter are committed, and were answered, before the log states that.
            if (entry.Index > commit && !(voters.Count == 1 && voters.Contains(self)))
            {
                break;
            }

            entries.Add(entry);
            commit = LogIndex.Max(commit, entry.Index);
            if (entry.Type == EntryType.ConfChange && !refused.Contains(entry.Index))
            {
                Follow(ConfChangeCodec.Read(entry.Data.Span), voters, learners, removed);
            }
        }

        var changes = Changes(self, voters, learners, removed);
        var added = new List<Entry>();
        foreach (var change in changes)
        {
            commit = commit.Next;
            added.Add(new Entry(content.State.Term, commit, EntryType.ConfChange, ConfChangeCodec.Encode(change)));
        }

        entries.AddRange(added);
        var state = content.State with { Commit = commit };
        log.Append(state, added.ToArray());
        log.Sync();
        return (state, entries);
    }

    private static IReadOnlySet<LogIndex> RefusedChanges(WalContent content, Snapshot snapshot, MemberParts parts)
    {
        var index = snapshot.Metadata.Index;
        var start = snapshot.IsEmpty ? new MembershipView() : V2Tree.Read(snapshot.Data, $"snapshot {index}");
        var (end, voters) = (new LogIndex(ulong.MaxValue), snapshot.Metadata.ConfState.Voters);
        return MembershipHistory.Follow(start, index, content.Entries, end, parts.Cluster.View, voters).Refused;
    }

    // Add this member first, because there must be a voter after each change.
    private static List<ConfChange> Changes(
        MemberId self, SortedSet<MemberId> voters, SortedSet<MemberId> learners, HashSet<MemberId> removed)
    {
        var changes = new List<ConfChange>();
        if (removed.Contains(self))
        {
            throw new MemberStartException(
                $"member {self} has been permanently removed from the cluster: it cannot form a new cluster");
        }

        if (learners.Contains(self))
        {
            throw new MemberStartException($"member {self} is a learner: it cannot form a new cluster");
        }

        if (!voters.Contains(self))
        {
            var member = new ClusterMember(self, string.Empty, PeerUrls, [], IsLearner: false);
            changes.Add(new ConfChange
            {
                Type = ConfChangeType.AddNode, MemberId = self, Context = MemberJson.Write(member),
            });
        }

        voters.UnionWith(learners);
        voters.Remove(self);
        foreach (var id in voters)
        {
            changes.Add(new ConfChange { Type = ConfChangeType.RemoveNode, MemberId = id });
        }

        return changes;
    }

    private static void Follow(
        ConfChange change, SortedSet<MemberId> voters, SortedSet<MemberId> learners, HashSet<MemberId> removed)
    {
        switch (change.Type)
        {
            case ConfChangeType.AddNode:
                voters.Add(change.MemberId);
                learners.Remove(change.MemberId);
                break;
            case ConfChangeType.AddLearnerNode:
                learners.Add(change.MemberId);
                break;
            case ConfChangeType.RemoveNode:
                voters.Remove(change.MemberId);
                learners.Remove(change.MemberId);
                removed.Add(change.MemberId);
                break;
        }
    }
}
