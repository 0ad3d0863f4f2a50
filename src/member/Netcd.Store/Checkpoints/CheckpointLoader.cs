using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Disk;
using Netcd.Store.Checksums;
using Netcd.Store.Indexing;
using Netcd.Store.Leases;
using Netcd.Store.Mvcc;
using Netcd.Store.Opening;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.Store.Checkpoints;

/// <summary>
/// Opens a store from the checkpoint that its database names, and from the records after it. It changes no file.
/// </summary>
/// <remarks>
/// It takes only the checkpoint that the last commit names, and only if no compaction has passed it (ADR 20). The scrub
/// compares it with the database later.
/// </remarks>
internal sealed class CheckpointLoader(Backend backend, Lessor? lessor, CheckpointOptions options)
{
    private readonly LessorKeys _leases = new(lessor);

    /// <summary>Returns null if the database must be scanned. No key has a lease then.</summary>
    public StoreState? TryLoad()
    {
        if (!options.IsFor(backend))
        {
            return null;
        }

        string reason;
        try
        {
            if (Load(out reason) is { } state)
            {
                return state;
            }
        }
        catch (Exception problem)
            when (problem is CorruptionException or ProtoException or IOException or UnauthorizedAccessException)
        {
            // If the database itself is damaged, the scan reports that.
            reason = problem.Message;
        }

        lessor?.DetachAll();
        options.Log?.NotLoaded(reason);
        return null;
    }

    private static StoreState? Refuse(string text, out string reason)
    {
        reason = text;
        return null;
    }

    // The index loses what the file has lost.
    private static void RepeatCompaction(KeyIndex index, long revision)
    {
        var removed = new RemovedRevision[1024];
        while (index.Compact(revision, removed) == removed.Length)
        {
            // The records are deleted already.
        }
    }

    private StoreState? Load(out string reason)
    {
        var tag = backend.ReadTag();
        if (tag == 0 || backend.ReadSeal() is not { } seal)
        {
            return Refuse("the database names no checkpoint: it is new, or another program wrote it last", out reason);
        }

        // The start deletes them, which it may do only if the database is sound.
        if (backend.HasLeftovers())
        {
            return Refuse("a defragmentation was interrupted", out reason);
        }

        var path = Checkpoint.PathOf(options, (ulong)tag);
        if (!options.Disk.FileExists(path))
        {
            return Refuse($"{path} is missing", out reason);
        }

        using var file = options.Disk.Open(path, DiskOpenMode.Read);
        var blocks = new BlockReader(file);
        var header = new ProtoReader(blocks.Next(out _));
        var (id, cluster, member) = (header.ReadVarint(), header.ReadVarint(), new MemberId(header.ReadVarint()));
        var checkpoint = new Checkpoint(id, (long)header.ReadVarint(), (long)header.ReadVarint() - 1)
        {
            Appended = new RecordDigest(header.ReadVarint(), header.ReadVarint(), header.ReadVarint()),
        };
        if ((cluster, member) != (options.ClusterId, options.MemberId))
        {
            return Refuse($"{path} belongs to member {member} of cluster {cluster:x}", out reason);
        }

        // It may have deleted the only record that says that a key of the checkpoint is gone.
        if (MetaBucket.ReadScheduledCompact(backend) is { } compacted && compacted > checkpoint.Revision)
        {
            return Refuse($"{path} has revision {checkpoint.Revision}, but {compacted} is compacted", out reason);
        }

        var index = id == (ulong)tag ? new IndexDecoder(blocks, _leases, checkpoint.Revision).Read() : null;
        checkpoint = checkpoint with { Checksum = blocks.Checksum, Bytes = blocks.Offset };
        if (index is null || checkpoint.Tag != tag || checkpoint.Bytes != file.Length)
        {
            return Refuse($"{path} is not the file that the database names", out reason);
        }

        reason = "the database's map of used pages is damaged";
        return CatchUp(checkpoint, index, seal, path);
    }

    private StoreState? CatchUp(Checkpoint checkpoint, KeyIndex index, Seal seal, string path)
    {
        StoreRestorer.CheckSmallBuckets(backend, seal);
        var indexer = new RecordIndexer(index, _leases, historyFrom: 0, backend.Options.Damage?.Known);
        var from = new byte[RevisionKey.LengthBytes];
        RevisionKey.Write(from, new Revision(checkpoint.Revision + 1, 0), tombstone: false);
        var later = indexer.Walk with { From = from, ReadAheadBytes = 4 << 20 };
        var walk = StoreRestorer.Walk(backend, later, progress: null);
        if (!indexer.Tally.Matches(seal.Appended - checkpoint.Appended))
        {
            throw SealCheck.Mismatch();
        }

        var state = StoreRestorer.StateOf(backend, index, _leases, Math.Max(checkpoint.Revision, indexer.LastRevision));
        if (state.CompactRevision > checkpoint.CompactRevision)
        {
            RepeatCompaction(index, state.CompactRevision);
        }

        if (!backend.TryContinueTag())
        {
            return null;
        }

        backend.ContinueSeal(seal);
        var cost = indexer.Records == 0 ? 0 : Backend.CostOf(walk.ReadBytes, indexer.Records);
        (state.Checkpoint, state.IsUnchecked) = (checkpoint with { RecordCost = -cost }, true);
        options.Log?.Loaded(path, checkpoint.Revision, indexer.Records);
        return state;
    }
}
