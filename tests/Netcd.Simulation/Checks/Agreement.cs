using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Server;
using Netcd.Simulation.Cluster;
using Netcd.Store.Mvcc;

namespace Netcd.Simulation.Checks;

/// <summary>Members that have applied the same entries have the same state, whatever has happened to each.</summary>
internal sealed class Agreement(World world)
{
    private readonly Dictionary<LogIndex, (Summary Summary, string Witness)> _summaries = [];

    // As in etcd, the hash of a compaction differs from that of HashKV if its revision has deleted the last key.
    private readonly Dictionary<(long Revision, long Compacted, bool IsOfCompaction), (uint Hash, string Witness)> _hashes = [];

    public void BeforeEntry(MemberRun run, Entry entry)
    {
        if (entry.Index.Previous == run.Member.Store.Backend.ConsistentIndex)
        {
            Compare(run, entry.Index.Previous, "");
        }
    }

    /// <summary>The database that a crash has left is the state after the entry that it names.</summary>
    public void AtStart(MemberRun run) => Compare(run, run.Member.Store.Backend.ConsistentIndex, "at its start ");

    public void CompareHash(MemberRun run)
    {
        if (world.DatabaseDamages.MayHashDamage(run.Machine))
        {
            return;
        }

        var store = run.Member.Store;
        foreach (var ofCompaction in store.CompactionHashes())
        {
            Compare(run, ofCompaction, isOfCompaction: true);
        }

        if (!store.IsCompacting && store.HashKeyValues(0, out var hash, out _) == StoreStatus.Ok)
        {
            Compare(run, hash, isOfCompaction: false);
        }
    }

    private void Compare(MemberRun run, KeyValueHash hash, bool isOfCompaction)
    {
        var key = (hash.Revision, hash.CompactRevision, isOfCompaction);
        if (_hashes.TryAdd(key, (hash.Hash, run.Machine.Name)))
        {
            return;
        }

        world.Tally.Add("compared hashes");
        if (_hashes[key] is var (other, witness) && other != hash.Hash)
        {
            world.Fail("equal hashes", $"{run.Machine.Name} has {hash}, but {witness} had the hash {other}");
        }
    }

    private void Compare(MemberRun run, LogIndex index, string when)
    {
        if (run.Member.State.LacksDatabase)
        {
            return;
        }

        var summary = Summary.Of(run.Member);
        if (!_summaries.TryAdd(index, (summary, run.Machine.Name)) && _summaries[index] is var (other, witness) && other != summary)
        {
            world.Fail("equal state", $"after entry {index}, {run.Machine.Name} {when}has {summary}, but {witness} had {other}");
        }
    }

    private readonly record struct Summary(
        long Revision, long Compacted, long Keys, int Leases, ulong AuthRevision, bool HasAuth, int Alarms, int Members, int Removed)
    {
        public static Summary Of(Member member) => new(
            member.Store.CurrentRevision, Math.Max(0, member.Store.CompactRevision), member.Store.KeyCount, member.Lessor.Count,
            member.Auth.Revision, member.Auth.IsEnabled, member.Alarms.Count, member.Members.Count, member.RemovedMembers.Count);
    }
}
