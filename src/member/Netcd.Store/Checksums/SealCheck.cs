using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Bbolt.Walking;
using Netcd.Store.Opening;
using Netcd.Store.Schema;

namespace Netcd.Store.Checksums;

/// <summary>
/// Reads one committed state in steps, checks its pages, and compares all records with its seal. It needs no index.
/// Used by one thread at a time.
/// </summary>
/// <param name="known">Damaged records that do not count as a finding.</param>
/// <param name="locates">Whether to read the records again if they differ, to find a single damaged value.</param>
internal sealed class SealCheck(IReadOnlyList<DamagedRecord>? known, bool locates) : IEntryVisitor
{
    private readonly RecordTally _tally = new(known);
    private (BboltReadTransaction State, Seal? Seal, PageWalk Walk)? _run;
    private Revision _previous = new(1, -1);

    // Set for the second walk: what the seal has more than the file.
    private RecordDigest? _difference;

    /// <summary>Also gets each record.</summary>
    public RecordVisitor? Visitor { get; init; }

    /// <summary>The options of the walk that <see cref="Begin"/> needs.</summary>
    public WalkOptions Walk =>
        new() { Bucket = Buckets.NameOf(BucketId.Key).ToArray(), Visitor = this, ChecksKeys = true };

    public long ReadBytes => _run?.Walk.ReadBytes ?? 0;

    /// <inheritdoc cref="RecordTally.HasKnownDamage"/>
    public bool HasKnownDamage => _tally.HasKnownDamage;

    public delegate void RecordVisitor(Revision revision, bool isTombstone, uint checksum, in StoredKeyValue record);

    public static CorruptionException Mismatch() => new("bucket key", "the records do not match their checksum");

    /// <summary>Checks a file that no member uses, if it has a seal.</summary>
    /// <exception cref="CorruptionException">The file is damaged.</exception>
    public static void Run(BboltDatabase database)
    {
        if (Seal.Read(database) is { } seal)
        {
            using var state = database.BeginRead();
            new SealCheck(known: null, locates: true).Begin(state, seal).Finish();
        }
    }

    /// <param name="state">It must stay open.</param>
    /// <param name="seal">Its seal. Without one, only the pages are checked.</param>
    /// <param name="walk">A walk through it with the options of <see cref="Walk"/>; null for a plain one.</param>
    public SealCheck Begin(BboltReadTransaction state, Seal? seal, PageWalk? walk = null)
    {
        _run = (state, seal, walk ?? state.BeginWalk(Walk));
        return this;
    }

    /// <summary>Reads about this many more bytes. Returns false when the state has turned out to be sound.</summary>
    /// <exception cref="CorruptionException">It is damaged.</exception>
    public bool Continue(long bytes)
    {
        Invariant.Check(_run is not null, $"the check has not begun");
        var (state, seal, walk) = _run.Value;
        if (walk.Continue(bytes))
        {
            return true;
        }

        if (seal is null)
        {
            return false;
        }

        if (_tally.Matches(seal.Records))
        {
            seal.Check(state, ofOutline: true);
            seal.Check(state, ofOutline: false);
            return false;
        }

        // If more than a value is damaged, an index that is built from this file is wrong too.
        if (!locates || _difference is not null || _tally.Digest.Heads != seal.Records.Heads)
        {
            throw Mismatch();
        }

        _difference = seal.Records - _tally.Digest;
        Begin(state, seal);
        return true;
    }

    /// <inheritdoc cref="Continue" path="/exception"/>
    public void Finish()
    {
        while (Continue(long.MaxValue))
        {
            // The second walk follows.
        }
    }

    void IEntryVisitor.Visit(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (_difference is { } difference)
        {
            var revision = RevisionKey.Read(key, out var isTombstone);
            if (difference.PointsTo(revision, isTombstone))
            {
                throw DamagedRecordException.Of(value, Crc32C.Update(0, value) + (uint)difference.Plain, revision.Main);
            }

            return;
        }

        _previous = RecordIndexer.ReadNext(key, _previous, out var tombstone);
        var record = StoredKeyValue.Parse(value);
        var checksum = _tally.Add(_previous, tombstone, Crc32C.Update(0, value), record);
        Visitor?.Invoke(_previous, tombstone, checksum, record);
    }
}
