using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Bbolt;
using Netcd.Disk.Background;
using Netcd.Store.Checksums;
using Netcd.Store.Schema;

namespace Netcd.Store.Storage;

/// <summary>
/// Writes one state of the backend densely to an empty database, and then the changes made in the meantime. Each state
/// is a round of several pieces, and each piece is a transaction.
/// </summary>
/// <remarks>
/// A new leaf begins after one with large values. bbolt allows a leaf with one key, and the order of keys is the same.
/// </remarks>
/// <param name="target">The empty database.</param>
internal sealed class BackendCopy(BboltDatabase target)
{
    // Keys are copied in order, so full pages stay full (upstream: defragdb).
    private const double FillPercent = 0.9;

    // Sums up what the copy has got.
    private readonly SealedWriter _copied = new(Seal.Empty);

    // The buckets whose records remain to be appended in this round.
    private readonly Queue<byte[]> _buckets = new();
    private BackendPages? _source;

    // Whether that is newer than the state with which the round began.
    private bool _hasMoved;

    // The key at which the first of them continues; empty for its beginning. It exists, unless it begins a round.
    private byte[] _next = [];
    private bool _isNextKnown;

    // The changes that remain to be copied after those records, and the number of their deletions that are done.
    private DefragmentChanges? _changes;
    private int _deleted;

    // The last revision of the current round, or of the previous ones until it begins.
    private Revision _lastRevision = new(0, -1);

    /// <summary>Number of records that this round has copied or deleted.</summary>
    public long Records { get; private set; }

    /// <summary>The bytes of the keys and values that the last piece has appended.</summary>
    public long PieceBytes { get; private set; }

    /// <summary>The <see cref="BboltWriteTransaction.Tag"/> for the end of the last round.</summary>
    public UInt128 Tag { get; set; }

    /// <summary>The seal of the last round's state. The copy must match it, and gets it.</summary>
    public Seal? Seal { get; set; }

    private static int DefragmentPieceDeletes => Knob.Of(64 * 1024, least: 1);

    /// <summary>Begins a round.</summary>
    /// <param name="source">The state to copy, which must stay pinned for as long as pieces read it.</param>
    /// <param name="changes">The changes since the last round's state; null in the first round.</param>
    public void Begin(BackendPages source, DefragmentChanges? changes)
    {
        Invariant.Check(_buckets.Count == 0 && _changes is null, $"a round begins before the last one has ended");
        (_source, _hasMoved, _changes, _deleted, Records) = (source, false, changes, 0, 0);
        if (changes is null)
        {
            foreach (var name in source.Transaction.BucketNames())
            {
                _buckets.Enqueue(name);
            }
        }
        else
        {
            _buckets.Enqueue(Buckets.NameOf(BucketId.Key).ToArray());
            _next = new byte[RevisionKey.LengthBytes];
            RevisionKey.Write(_next, new Revision(_lastRevision.Main, _lastRevision.Sub + 1), tombstone: false);
        }

        var cursor = source.KeyCursor();
        if (cursor.Last())
        {
            _lastRevision = RevisionKey.Read(cursor.Key, out _);
        }
    }

    /// <summary>
    /// Lets the next pieces read a newer state, so that the old one need not stay pinned. That is safe because the next
    /// round repeats every change since this one began. False if the newer state lacks the key at which the next piece
    /// begins: a deleted key could not be told from one that damage hides.
    /// </summary>
    public bool TryMoveTo(BackendPages newer)
    {
        if (_isNextKnown
            && !(newer.Transaction.TryGetBucket(_buckets.Peek(), out var bucket) && bucket.TryGet(_next, out _)))
        {
            return false;
        }

        (_source, _hasMoved) = (newer, true);
        return true;
    }

    /// <summary>Commits one transaction. True if the round needs more.</summary>
    public bool CopyPiece()
    {
        Invariant.Check(_source is not null);
        if (_buckets.TryPeek(out var name))
        {
            AppendRecords(_source, name);
        }
        else
        {
            Invariant.Check(_changes is not null, $"the round has ended");
            CopyChanges(_source, _changes);
        }

        return _buckets.Count > 0 || _changes is not null;
    }

    private void AppendRecords(BackendPages source, byte[] name)
    {
        var cursor = source.Transaction.Bucket(name).Cursor();
        var found = _next.Length == 0 ? cursor.First() : cursor.Seek(_next);
        CheckOrder(!_isNextKnown || (found && cursor.Key.SequenceEqual(_next)));
        var id = Buckets.IdOf(name);
        var (holdsRevisions, records, sum) = (id == BucketId.Key, default(RecordDigest), 0UL);
        using var transaction = target.BeginWrite();
        var bucket = transaction.CreateBucket(name);
        bucket.FillPercent = FillPercent;
        PieceBytes = 0;
        for (long room = DiskPolicy.DefragmentPieceBytes; found && room > 0; found = cursor.NextInScan())
        {
            if (holdsRevisions && _hasMoved && RevisionKey.Read(cursor.Key, out _) > _lastRevision)
            {
                // Newer records belong to the next round.
                found = false;
                break;
            }

            bucket.Append(cursor.Key, cursor.Value);
            PieceBytes += cursor.Key.Length + cursor.Value.Length;
            if (holdsRevisions)
            {
                var revision = RevisionKey.Read(cursor.Key, out var isTombstone);
                records += RecordDigest.Of(revision, isTombstone, Crc32C.Update(0, cursor.Value), cursor.Value);
            }
            else if (id is { } small)
            {
                sum += RecordDigest.OfEntry(small, cursor.Key, cursor.Value);
            }

            room -= cursor.Key.Length + cursor.ValueBytes;
            Records++;
        }

        _copied.NoteAppended(records);
        _copied.NoteAdded(id ?? BucketId.Key, sum);

        // The file gets the database's name only when it is complete.
        transaction.Commit(isAtomic: false);
        CheckOrder(!found || cursor.Key.SequenceCompareTo(_next) > 0);
        (_next, _isNextKnown) = (found ? cursor.Key.ToArray() : [], found);
        if (!found)
        {
            _buckets.Dequeue();
        }
    }

    private void CopyChanges(BackendPages source, DefragmentChanges changes)
    {
        using var transaction = target.BeginWrite();
        var count = Math.Min(DefragmentPieceDeletes, changes.Deletes.Count - _deleted);
        _copied.Delete(BackendCommit.Bucket(transaction, BucketId.Key), changes.Deletes, _deleted, count);
        _deleted += count;
        Records += count;
        if (_deleted == changes.Deletes.Count)
        {
            foreach (var (id, key) in changes.Keys)
            {
                _copied.Write(BackendCommit.Bucket(transaction, id), id, [new(key, source.Get(id, key))]);
            }

            if (Seal is { } seal && !seal.HasSameContent(_copied.Seal))
            {
                throw new CorruptionException("backend", "the copied records do not match their checksums");
            }

            Records += changes.Keys.Count;
            (_changes, transaction.Tag, transaction.Note) = (null, Tag, Seal?.Encode());
            transaction.ForgetsPreviousState = true;
        }

        transaction.Commit();
    }

    // In a damaged file, the search for a piece's first key may skip records or lead back.
    private static void CheckOrder(bool isInOrder)
    {
        if (!isInOrder)
        {
            throw new CorruptionException("backend", "the keys of a bucket are out of order");
        }
    }
}
