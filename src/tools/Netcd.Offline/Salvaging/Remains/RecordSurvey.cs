using Netcd.Base;
using Netcd.Bbolt.Salvage;
using Netcd.Store.Checksums;
using Netcd.Store.Schema;

namespace Netcd.Offline.Salvaging.Remains;

/// <summary>One walk through bucket <c>key</c> of a state. It finds the gaps, and sums up what is there.</summary>
/// <param name="state">The state.</param>
/// <param name="known">The damaged records in the member's mark.</param>
/// <param name="step">Gets the bytes read so far.</param>
internal sealed class RecordSurvey(FoundState state, IReadOnlyList<DamagedRecord> known, Action<long> step)
    : ISalvageVisitor
{
    /// <summary>A higher revision is damage. A restore could not raise it.</summary>
    internal const long RevisionMax = 1L << 62;

    private const int ProblemsMax = 20;

    private readonly RecordTally _tally = new(known);
    private readonly long _compacted = state.Buckets.LastCompaction;
    private bool _hasLoss;

    internal delegate void RecordSink(Revision revision, bool isTombstone, ReadOnlySpan<byte> stored);

    /// <summary>Gets the records that can be used.</summary>
    internal RecordSink? Sink { get; init; }

    /// <summary>Whether the seal has matched in an earlier walk, so that odd records are the member's own.</summary>
    internal bool IsProven { get; init; }

    /// <summary>What the seal had more than an earlier walk, to find the one record that explains it.</summary>
    internal RecordDigest? Difference { get; init; }

    /// <summary>Whether <see cref="Difference"/> points to a record, so that all others are sound.</summary>
    internal bool HasLocated { get; private set; }

    /// <summary>Whether the tree itself is damaged, so that the sums lack records.</summary>
    internal bool HasLostPages { get; private set; }

    internal List<RecordGap> Gaps { get; } = [];

    internal Dictionary<Revision, SuspectRecord> Suspects { get; } = [];

    internal List<string> Problems { get; } = [];

    internal long Bytes { get; private set; }

    internal Revision Last { get; private set; } = RecordGap.Start;

    /// <summary>The sums, in which known damaged records count with the checksums that they had.</summary>
    internal RecordDigest Digest => _tally.Digest;

    /// <summary>Whether a record has the fields that every writer gives it.</summary>
    internal static bool IsWellFormed(Revision revision, bool isTombstone, in StoredKeyValue record, int bytes) =>
        revision.Main <= RevisionMax && (isTombstone
            ? !record.Key.IsEmpty && bytes == StoredKeyValue.SizeOfTombstone(record.Key.Length)
            : bytes == 0 || (!record.Key.IsEmpty && record.ModRevision == revision.Main && record.Version > 0
                && record.CreateRevision > 0 && record.CreateRevision <= revision.Main
                && bytes == StoredKeyValue.SizeOf(record.Key.Length, record.Value.Length, Of(record), record.Lease)));

    internal RecordSurvey Run()
    {
        if (state.Pages is { } pages && state.Buckets.KeyBucket is { } bucket)
        {
            pages.Walk(bucket, this);
        }
        else
        {
            _hasLoss = !state.IsEmptyStore;
        }

        CloseGap(RecordGap.End);
        return this;
    }

    public void Lose(string problem)
    {
        HasLostPages = true;
        Note(problem);
    }

    public void Visit(in FoundEntry entry)
    {
        step(Bytes += entry.Value.Length);
        if (!RevisionKey.TryRead(entry.Key, out var revision, out var isTombstone) || revision <= Last)
        {
            Note($"the record after revision {Last.Main} is damaged");
            return;
        }

        var record = StoredKeyValue.ParseOrEmpty(entry.Value);
        var found = Crc32C.Update(0, entry.Value);
        var expected = _tally.Add(revision, isTombstone, found, record);
        var isKeySound = true;
        if (Difference is { } difference && difference.PointsTo(revision, isTombstone))
        {
            (HasLocated, isKeySound) = (true, difference.Heads == 0);
            expected += (uint)difference.Plain;
        }

        // Without a compaction, no revision is left out. Only a put states its revision a second time.
        var isNext = IsProven || revision.Main <= _compacted || revision == Last with { Sub = Last.Sub + 1 }
            || revision == new Revision(Math.Max(Last.Main, _compacted) + 1, 0);
        if (!isKeySound || (isTombstone && (expected != found || (!isNext && !_hasLoss)))
            || (!(IsProven && expected == found) && !IsWellFormed(revision, isTombstone, record, entry.Value.Length)))
        {
            Note($"the record after revision {Last.Main} is damaged");
            return;
        }

        if (!isNext && !_hasLoss)
        {
            Note($"records before revision {revision.Main} are missing");
        }

        // Some clients store nothing but zeros.
        if (expected != found || (entry.HasOddPage && !IsProven && record.Value.ContainsAnyExcept((byte)0)))
        {
            Suspects[revision] = new([.. record.Key], Of(record), record.Lease, expected == found ? null : expected);
        }

        CloseGap(revision);
        Last = revision;
        Sink?.Invoke(revision, isTombstone, entry.Value);
    }

    private static KeyVersion Of(in StoredKeyValue record) =>
        new(record.CreateRevision, record.ModRevision, record.Version);

    private void Note(string problem)
    {
        _hasLoss = true;
        if (Problems.Count < ProblemsMax && !Problems.Contains(problem))
        {
            Problems.Add(problem);
        }
    }

    private void CloseGap(Revision next)
    {
        if (_hasLoss)
        {
            Gaps.Add(new RecordGap(Last, next));
            _hasLoss = false;
        }
    }
}

/// <summary>A record whose key is right, and whose value is or may be damaged.</summary>
/// <param name="Key">The client's key.</param>
/// <param name="Version">Its revisions and version.</param>
/// <param name="Lease">Its lease.</param>
/// <param name="Checksum">The checksum that the record should have; null if it only looks damaged.</param>
internal sealed record SuspectRecord(byte[] Key, KeyVersion Version, LeaseId Lease, uint? Checksum);
