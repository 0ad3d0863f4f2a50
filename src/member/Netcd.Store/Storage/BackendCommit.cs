using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Bbolt;
using Netcd.Store.Indexing;
using Netcd.Store.Schema;

namespace Netcd.Store.Storage;

/// <summary>Writes a frozen buffer as one bbolt transaction, in pieces. The backend's commit gate guards it.</summary>
internal sealed class BackendCommit(BboltDatabase database, WriteBuffer buffer, UInt128 tag) : IDisposable
{
    // Revisions are only added at the end, so full pages stay full (upstream: UnsafeSeqPut).
    private const double SequentialFillPercent = 0.9;

    // Open from the first piece to the last.
    private BboltWriteTransaction? _transaction;
    private int _deleted;

    public WriteBuffer Buffer => buffer;

    /// <summary>Whether the transaction is on disk.</summary>
    public bool IsWritten { get; private set; }

    // Deletions in one piece: less than half a millisecond if they empty whole pages.
    private static int DeletesPerCommitPiece => Knob.Of(2048, least: 1);

    /// <summary>Returns a bucket, which must exist since the file was opened.</summary>
    public static BboltWriteBucket Bucket(BboltWriteTransaction transaction, BucketId id) =>
        transaction.Bucket(Buckets.NameOf(id))
        ?? throw new CorruptionException("backend", $"bucket {id} is missing");

    /// <summary>Adds the next deletions to the transaction. After the last ones, commits it.</summary>
    /// <param name="hasTime">See <see cref="BboltWriteTransaction.HasTime"/>.</param>
    public void WritePiece(Func<bool>? hasTime)
    {
        Invariant.Check(!IsWritten, $"a buffer is committed twice");
        if (_transaction is null)
        {
            Failpoint.Hit("beforeStartDBTxn");
            _transaction = database.BeginWrite();
            _transaction.Tag = tag;
            Failpoint.Hit("afterStartDBTxn");
            WriteRevisions(Bucket(_transaction, BucketId.Key), buffer);
        }

        var count = Math.Min(DeletesPerCommitPiece, buffer.DeleteCount - _deleted);
        if (count > 0)
        {
            Bucket(_transaction, BucketId.Key).Delete(new RevisionKeyList(buffer.Deletes, _deleted, count));
            _deleted += count;
        }

        if (_deleted < buffer.DeleteCount)
        {
            return;
        }

        for (var id = 0; id < Buckets.Count; id++)
        {
            if (buffer.OverlayOf((BucketId)id) is { } overlay)
            {
                WriteOverlay(Bucket(_transaction, (BucketId)id), overlay);
            }
        }

        Failpoint.Hit("commitBeforePreCommitHook");
        WriteConsistency(Bucket(_transaction, BucketId.Meta), buffer);
        Failpoint.Hit("commitAfterPreCommitHook");
        Failpoint.Hit("compactBeforeCommitScheduledCompact", when: TestBuild.IsOn && SchedulesCompaction());
        Failpoint.Hit("compactBeforeCommitBatch", when: count > 0);
        Failpoint.Hit("beforeCommit");
        _transaction.HasTime = hasTime;
        _transaction.Commit();
        Failpoint.Hit("afterCommit");
        Failpoint.Hit("compactAfterCommitScheduledCompact", when: TestBuild.IsOn && SchedulesCompaction());
        Failpoint.Hit("compactAfterCommitBatch", when: count > 0);
        IsWritten = true;
    }

    /// <summary>Discards the transaction, unless it is written.</summary>
    public void Dispose() => _transaction?.Dispose();

    private bool SchedulesCompaction() =>
        buffer.OverlayOf(BucketId.Meta) is { } meta && meta.TryGet(MetaBucket.ScheduledCompactKey, out _);

    private static void WriteRevisions(BboltWriteBucket bucket, WriteBuffer buffer)
    {
        bucket.FillPercent = SequentialFillPercent;
        Span<byte> key = stackalloc byte[RevisionKey.TombstoneLengthBytes];
        var revisions = buffer.Revisions;

        // A record that was written and compacted within one buffer never reaches the file.
        var neverWritten = NeverWritten(revisions, buffer.Deletes);
        for (var i = 0; i < revisions.Count; i++)
        {
            if (neverWritten is not null && neverWritten[i])
            {
                continue;
            }

            var length = RevisionKey.Write(key, revisions.RevisionAt(i, out var tombstone), tombstone);
            bucket.Put(key[..length], revisions.ValueAt(i));
        }
    }

    private static bool[]? NeverWritten(RevisionBuffer revisions, IReadOnlyList<RemovedRevision> ascendingDeletes)
    {
        bool[]? marks = null;
        for (var i = ascendingDeletes.Count - 1; i >= 0; i--)
        {
            // The buffer has the newest revisions, so all earlier deletions are of records in the file.
            var index = revisions.IndexOf(ascendingDeletes[i].Revision);
            if (index < 0)
            {
                break;
            }

            marks ??= new bool[revisions.Count];
            marks[index] = true;
        }

        return marks;
    }

    private static void WriteOverlay(BboltWriteBucket bucket, BucketOverlay overlay)
    {
        foreach (var (key, value) in overlay.Sorted())
        {
            if (value is null)
            {
                bucket.Delete(key);
            }
            else
            {
                bucket.Put(key, value);
            }
        }
    }

    private static void WriteConsistency(BboltWriteBucket meta, WriteBuffer buffer)
    {
        Span<byte> number = stackalloc byte[8];
        if (buffer.ConsistentIndex > LogIndex.Zero)
        {
            BinaryPrimitives.WriteUInt64BigEndian(number, buffer.ConsistentIndex.Value);
            meta.Put(MetaBucket.ConsistentIndexKey, number);
            if (buffer.Term > Term.Zero)
            {
                BinaryPrimitives.WriteUInt64BigEndian(number, buffer.Term.Value);
                meta.Put(MetaBucket.TermKey, number);
            }
        }

        if (buffer.ConfState is not null)
        {
            meta.Put(MetaBucket.ConfStateKey, ConfStateJson.Write(buffer.ConfState));
        }
    }
}
