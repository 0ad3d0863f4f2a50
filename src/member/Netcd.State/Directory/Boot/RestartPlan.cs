using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.Log;
using Netcd.State.Directory.Flags;
using Netcd.State.Machine.Membership;

namespace Netcd.State.Directory.Boot;

/// <summary>How a member restarts, decided from its <see cref="StoredMember"/>. That touches no file.</summary>
/// <param name="State">The hard state to start with.</param>
/// <param name="Added">The entries that the start appends to the log; null for none.</param>
/// <param name="Storage">The log for Raft, with that state and those entries.</param>
/// <param name="Loss">Whether the log has lost entries.</param>
/// <param name="IsOnlyVoter">Whether no other voter has a copy of the data.</param>
/// <param name="Peers">The members to connect to; null for those that the database lists.</param>
internal sealed record RestartPlan(
    HardState State,
    Entry[]? Added,
    MemoryLogStorage Storage,
    LogLoss Loss,
    bool IsOnlyVoter,
    IReadOnlyList<ClusterMember>? Peers)
{
    /// <exception cref="MemberStartException">The files do not allow a start with these flags.</exception>
    /// <exception cref="CorruptionException">Entries are lost, and no other member can have them.</exception>
    internal static RestartPlan Decide(DirectoryOptions options, StoredMember stored)
    {
        var loss = LogLoss.Judge(options, stored);
        var isOnlyVoter =
            options.ForceNewCluster || stored.Committed.View.Configuration.Voters.SequenceEqual([stored.Self]);

        // Another program ended after it created the log, but before it had written all of the first batch: the initial
        // members and their commit index. Nothing was promised to anybody yet, so write that batch now.
        if (FoundersOfEmptyLog(options, stored) is { } founders)
        {
            var (first, entries) = FirstBatch(founders);
            return Of(first, entries, added: entries) with { Peers = founders };
        }

        RestartPlan plan;
        if (options.ForceNewCluster)
        {
            var (forced, entries, added) = ForcedCluster.Plan(
                stored.Content, stored.Start, stored.Database, stored.Self, options.LearnersMax);
            plan = Of(forced, entries, added) with { Peers = [] };
            plan.Storage.AmbiguousIndex = plan.Storage.LastIndex;
        }
        else
        {
            plan = Of(stored.Content.State, stored.Content.Entries, added: null);
            plan.Storage.AmbiguousIndex = stored.Content.AmbiguousIndex;
        }

        plan.Storage.KeepAsOutline(stored.Outlined);
        return plan;

        RestartPlan Of(HardState state, IReadOnlyList<Entry> entries, Entry[]? added)
        {
            var (snapshot, database) = (stored.Start.Snapshot, stored.Database);
            state = loss.Restore(state, stored.Self);
            if (!stored.IsStandIn)
            {
                state = StoredCommit.Restore(state, entries, database.ConsistentIndex, database.ConsistentTerm);
            }

            var storage = NewStorage(snapshot, state, entries);
            storage.AppliedConfState = stored.History.View.Configuration;
            Invariant.Check(added is null || state.Commit == storage.LastIndex, $"the start adds uncommitted entries");
            Invariant.Check(storage.FirstIndex == snapshot.Metadata.Index.Next, $"the log starts at another entry");
            return new RestartPlan(state, added, storage, loss, isOnlyVoter, Peers: null);
        }
    }

    /// <summary>All initial members write the same entries, as committed ones.</summary>
    internal static (HardState State, Entry[] Entries) FirstBatch(IReadOnlyList<ClusterMember> members)
    {
        var entries = FirstEntries.Of(members);
        return (new HardState(new Term(1), MemberId.None, new LogIndex((ulong)entries.Length)), entries);
    }

    /// <exception cref="CorruptionException">The state commits an entry that is missing.</exception>
    internal static MemoryLogStorage NewStorage(Snapshot snapshot, HardState state, IReadOnlyList<Entry> entries)
    {
        var storage = new MemoryLogStorage();
        if (!snapshot.IsEmpty)
        {
            storage.ApplySnapshot(snapshot);
        }

        storage.SetHardState(state);
        storage.Append(entries.ToArray());
        if (state.Commit > storage.LastIndex)
        {
            throw new CorruptionException(
                "log", $"the hard state commits entry {state.Commit}, but the last entry is {storage.LastIndex}");
        }

        return storage;
    }

    // Who was to write the first batch of an empty log; null if a leader fills it: a member that joined has an id that
    // no flags give, or is started as one of an existing cluster.
    private static List<ClusterMember>? FoundersOfEmptyLog(DirectoryOptions options, StoredMember stored)
    {
        if (!options.IsNewCluster || !stored.Start.Snapshot.IsEmpty || !stored.Content.State.IsEmpty)
        {
            return null;
        }

        var members = ClusterFormation.MembersOf(options.InitialCluster, options.InitialClusterToken);
        return members.Exists(member => member.Id == stored.Self)
            && ClusterIdentity.ClusterIdOf(members.Select(member => member.Id)) == stored.Metadata.ClusterId
            ? members
            : null;
    }
}
