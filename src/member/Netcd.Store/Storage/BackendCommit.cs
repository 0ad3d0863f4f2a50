using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Bbolt;
using Netcd.Store.Checksums;
using Netcd.Store.Indexing;
using Netcd.Store.Schema;

namespace Netcd.Store.Storage;

/// <summary>Writes a frozen buffer as one bbolt transaction, in pieces. The backend's commit gate guards it.</summary>
internal sealed class BackendCommit(BboltDatabase database, WriteBuffer buffer, UInt128 tag, Seal? seal) : IDisposable
{
    // Revisions are only added at the end, so full pages stay full (upstream: UnsafeSeqPut).
    private const double SequentialFillPercent = 0.9;

    private readonly SealedWriter _writer = new(seal ?? Seal.Empty);

    // Open from the first piece to the last.
    private BboltWriteTransaction? _transaction;
    private int _deleted;
    private int _found;

    public WriteBuffer Buffer => buffer;

    /// <summary>The seal of the new state, if the old one had one.</summary>
    public Seal Seal => _writer.Seal;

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
            WriteRevisions(Bucket(_transaction, BucketId.Key));
        }

        var count = Math.Min(DeletesPerCommitPiece, buffer.DeleteCount - _deleted);
        if (count > 0)
        {
            _found += _writer.Delete(Bucket(_transaction, BucketId.Key), buffer.Deletes, _deleted, count);
            _deleted += count;
        }

        if (_deleted < buffer.DeleteCount)
        {
            return;
        }

        // A record that a damaged branch hides would outlive its tombstone, and come back with the next start.
        if (_found < _deleted && !buffer.MayMissDeletes)
        {
            throw new CorruptionException("bucket key", "a compacted revision is in the index but not in the file");
        }

        for (var id = 0; id < Buckets.Count; id++)
        {
            if (buffer.OverlayOf((BucketId)id) is { } overlay)
            {
                _writer.Write(Bucket(_transaction, (BucketId)id), (BucketId)id, overlay.Sorted());
            }
        }

        Failpoint.Hit("commitBeforePreCommitHook");
        _writer.Write(Bucket(_transaction, BucketId.Meta), BucketId.Meta, Consistency());
        Failpoint.Hit("commitAfterPreCommitHook");
        Failpoint.Hit("compactBeforeCommitScheduledCompact", when: TestBuild.IsOn && SchedulesCompaction());
        Failpoint.Hit("compactBeforeCommitBatch", when: count > 0);
        Failpoint.Hit("beforeCommit");
        (_transaction.HasTime, _transaction.Note) = (hasTime, seal is null ? null : Seal.Encode());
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

    private static byte[] BigEndian(ulong number)
    {
        var bytes = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, number);
        return bytes;
    }

    private void WriteRevisions(BboltWriteBucket bucket)
    {
        bucket.FillPercent = SequentialFillPercent;
        Span<byte> key = stackalloc byte[RevisionKey.TombstoneLengthBytes];
        var revisions = buffer.Revisions;
        _writer.NoteAppended(buffer.Digest);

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

    private bool[]? NeverWritten(RevisionBuffer revisions, IReadOnlyList<RemovedRevision> ascendingDeletes)
    {
        bool[]? marks = null;
        var digest = default(RecordDigest);
        for (var i = ascendingDeletes.Count - 1; i >= 0; i--)
        {
            // The buffer has the newest revisions, so all earlier deletions are of records in the file.
            var (revision, isTombstone, checksum) = ascendingDeletes[i];
            var index = revisions.IndexOf(revision);
            if (index < 0)
            {
                break;
            }

            marks ??= new bool[revisions.Count];
            marks[index] = true;
            digest += RecordDigest.Of(revision, isTombstone, checksum, revisions.ValueAt(index));
            _found++;
        }

        _writer.NoteDeleted(digest);
        return marks;
    }

    private IEnumerable<KeyValuePair<byte[], byte[]?>> Consistency()
    {
        if (buffer.ConsistentIndex > LogIndex.Zero)
        {
            yield return new(MetaBucket.ConsistentIndexKey.ToArray(), BigEndian(buffer.ConsistentIndex.Value));
            if (buffer.Term > Term.Zero)
            {
                yield return new(MetaBucket.TermKey.ToArray(), BigEndian(buffer.Term.Value));
            }
        }

        if (buffer.ConfState is not null)
        {
            yield return new(MetaBucket.ConfStateKey.ToArray(), ConfStateJson.Write(buffer.ConfState));
        }
    }
}
