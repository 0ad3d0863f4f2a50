using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.ConfChanges;
using Netcd.State.Machine.Membership;
using Netcd.Store.Schema;
using Netcd.Wal;

namespace Netcd.State.Directory.Boot;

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
        WalContent content, StartingPoint start, DatabaseOutline database, MemberId self, int learnersMax)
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

        var history = MembershipHistory.Follow(start, content, database);
        var entries = new List<Entry>();
        foreach (var entry in content.Entries)
        {
            // Entries in the log of the only voter are committed, and were answered, before the log states that.
            if (entry.Index > commit && !history.View.Configuration.Voters.SequenceEqual([self]))
            {
                break;
            }

            entries.Add(entry);
            commit = LogIndex.Max(commit, entry.Index);
            history.Predict(entry, learnersMax);
        }

        var changes = Changes(self, history.View);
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
    private static List<ConfChange> Changes(MemberId self, MembershipView view)
    {
        var changes = new List<ConfChange>();
        if (view.IsRemoved(self))
        {
            throw new MemberStartException(
                $"member {self} has been permanently removed from the cluster: it cannot form a new cluster");
        }

        if (view.Learns(self))
        {
            throw new MemberStartException($"member {self} is a learner: it cannot form a new cluster");
        }

        if (!view.Votes(self))
        {
            var member = new ClusterMember(self, string.Empty, PeerUrls, [], IsLearner: false);
            changes.Add(new ConfChange
            {
                Type = ConfChangeType.AddNode, MemberId = self, Context = MemberJson.Write(member),
            });
        }

        foreach (var id in view.Configuration.Voters.Concat(view.Configuration.Learners).Except([self]).Order())
        {
            changes.Add(new ConfChange { Type = ConfChangeType.RemoveNode, MemberId = id });
        }

        return changes;
    }
}
