using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.ConfChanges;
using Netcd.Server.Membership;
using Netcd.Store.Schema;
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

    /// <summary>Returns the new log, and the entries at its end that have yet to be written.</summary>
    /// <exception cref="MemberStartException">
    /// This member cannot be the only one: it is a learner, was removed, or lacks entries.
    /// </exception>
    internal static (HardState State, IReadOnlyList<Entry> Entries, Entry[] Added) Plan(
        WalContent content, StartingPoint start, DatabaseOutline database, MemberId self)
    {
        // What is in the backend was committed, even if the log does not state that yet.
        var snapshot = start.Snapshot;
        var commit = LogIndex.Max(content.State.Commit, database.ConsistentIndex);
        var last = content.Entries.Count > 0 ? content.Entries[^1].Index : snapshot.Metadata.Index;
        if (commit > last)
        {
            // The changes would leave a gap that no later start gets past.
            throw new MemberStartException(
                $"entry {commit} is committed, but the log ends at entry {last}: it cannot form a new cluster. "
                + "Restore the database with 'etcdutl snapshot restore --skip-hash-check' instead");
        }

        var voters = new SortedSet<MemberId>(snapshot.Metadata.ConfState.Voters);
        var learners = new SortedSet<MemberId>(snapshot.Metadata.ConfState.Learners);
        var removed = MembershipHistory.Follow(start, content.Entries, database).View.Removed.ToHashSet();
        var refused = MembershipHistory.Follow(start, content.Entries, database, upTo: last).Refused;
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
        return (content.State with { Commit = commit }, entries, [.. added]);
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
