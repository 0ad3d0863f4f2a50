using Netcd.Base;
using Netcd.Bbolt.Salvage;
using Netcd.Store.Checksums;
using Netcd.Store.Schema;

namespace Netcd.Offline.Salvaging.Remains;

/// <summary>A state of the store that the log may continue: one tree of one file, or the empty store.</summary>
/// <param name="name">What it is, for the operator.</param>
/// <param name="pages">Its file; null if it has none.</param>
/// <param name="buckets">Its small buckets.</param>
/// <param name="index">The last entry that it has.</param>
internal sealed class FoundState(string name, DamagedPages? pages, SmallBuckets buckets, LogIndex index)
{
    private RecordSurvey? _survey;

    internal string Name => name;

    internal DamagedPages? Pages => pages;

    internal SmallBuckets Buckets => buckets;

    internal LogIndex Index => index;

    internal Seal? Seal { get; init; }

    internal bool IsEmptyStore { get; init; }

    /// <summary>Whether it is in the file <c>db</c>, and so a result of the member's own log.</summary>
    internal bool IsOwn { get; init; }

    /// <summary>Whether its file matches the hash at its end.</summary>
    internal bool HasHash { get; init; }

    /// <summary>Whether checksums have covered it from the start. A seal may have begun with unchecked data.</summary>
    internal bool HasChecksum => Seal?.IsConfirmed ?? (HasHash || IsEmptyStore);

    /// <summary>Why it may not be a state of this member, even if it is whole.</summary>
    internal List<string> Doubts { get; } = [];

    /// <summary>Whether a checksum has covered all records that could be read. Known after the survey.</summary>
    internal bool AreRecordsChecked { get; private set; }

    /// <summary>Whether the seal has matched the records, apart from known damaged values.</summary>
    internal bool MatchesSeal { get; private set; }

    /// <summary>Whether the seal shows damage that nothing else explains.</summary>
    internal bool HasHiddenDamage => Seal is not null && !AreRecordsChecked && _survey is { Gaps: [] };

    /// <summary>The survey if it has run.</summary>
    internal RecordSurvey? Surveyed => _survey;

    internal static FoundState Empty() =>
        new("an empty store", pages: null, new SmallBuckets(), LogIndex.Zero) { IsEmptyStore = true };

    /// <summary>Stands for a database of which at most single leaves are left.</summary>
    internal static FoundState Unknown(string name, LogIndex index)
    {
        var buckets = new SmallBuckets();
        buckets.Damaged.UnionWith(Enum.GetValues<BucketId>().Where(static id => id != BucketId.Key));
        return new FoundState(name, pages: null, buckets, index);
    }

    /// <summary>Reads all records, unless it has done so before.</summary>
    internal RecordSurvey Survey(SalvageWork work, IReadOnlyList<DamagedRecord> known)
    {
        if (_survey is not null)
        {
            return _survey;
        }

        var total = pages?.File.Length ?? 0;
        void Step(long done) => work.Step("checking the database", done, total);
        _survey = new RecordSurvey(this, known, Step).Run();
        MatchesSeal = Seal?.Records.Matches(_survey.Digest) == true;
        if (MatchesSeal && (_survey.Gaps.Count > 0 || _survey.Suspects.Count > 0))
        {
            _survey = new RecordSurvey(this, known, Step) { IsProven = true }.Run();
        }
        else if (!MatchesSeal && Seal is not null && !_survey.HasLostPages)
        {
            _survey = new RecordSurvey(this, known, Step) { Difference = Seal.Records - _survey.Digest }.Run();
        }

        AreRecordsChecked = IsEmptyStore || MatchesSeal || _survey.HasLocated || (HasHash && Seal is null);
        return _survey;
    }
}
