using Netcd.Base;
using Netcd.Bbolt.Salvage;
using Netcd.Store.Schema;

namespace Netcd.Offline.Salvaging.Remains;

/// <summary>
/// Reads every page of some files, to find records that no tree leads to any more. A revision is used only once, so
/// each such record is a true part of the history. But a compaction may have deleted it, together with the tombstone
/// that followed it. And a restored file may have records of the old cluster's later writes in its free pages.
/// </summary>
internal sealed class LeafSearch : ISalvageVisitor
{
    private readonly IReadOnlyList<DamagedPages> _files;
    private readonly Func<Revision, bool> _isWanted;
    private readonly List<Copy> _copies = [];

    // The first and last record of each undamaged part of a leaf.
    private readonly List<Revision> _firsts = [];
    private readonly List<Revision> _lasts = [];
    private (Revision First, Revision Last)? _part;
    private byte _file;
    private bool _hasBuckets;

    private LeafSearch(IReadOnlyList<DamagedPages> files, Func<Revision, bool> isWanted) =>
        (_files, _isWanted) = (files, isWanted);

    /// <summary>The size of all copies.</summary>
    internal long Bytes => _copies.Sum(static copy => (long)copy.Bytes);

    /// <summary>The leaves of the first file that have buckets, each of which was the root of a commit.</summary>
    internal List<FoundRoot> Roots { get; } = [];

    internal bool HasTombstone => _copies.Exists(static copy => copy.IsTombstone);

    internal static List<FoundRoot> FindRoots(SalvageWork work, DamagedPages pages) =>
        FindRecords(work, [pages], static _ => false).Roots;

    internal static LeafSearch FindRecords(
        SalvageWork work, IReadOnlyList<DamagedPages> files, Func<Revision, bool> isWanted)
    {
        var search = new LeafSearch([.. files.Take(byte.MaxValue)], isWanted);
        search.Scan(work);
        search._copies.Sort(static (left, right) => (left.Revision, left.IsOdd, left.File, left.Offset)
            .CompareTo((right.Revision, right.IsOdd, right.File, right.Offset)));
        search._firsts.Sort();
        search._lasts.Sort();
        return search;
    }

    /// <summary>Returns the copy of a put with the highest revision; null if there is none.</summary>
    internal byte[]? LastPut() =>
        _copies.FindLastIndex(static copy => !copy.IsTombstone) is >= 0 and var last ? Read(_copies[last]) : null;

    /// <summary>Returns every copy, in ascending order.</summary>
    internal IEnumerable<(Revision Revision, byte[] Stored)> All() =>
        _copies.Select(copy => (copy.Revision, Read(copy)));

    /// <summary>
    /// Returns one copy of each record, in ascending order. It leaves out a record if a leaf has earlier and later
    /// ones but not this one, because then a compaction has deleted it.
    /// </summary>
    internal IEnumerable<(Revision Revision, bool IsTombstone, bool IsOdd, byte[] Stored)> Live()
    {
        var (begun, ended) = (0, 0);
        for (int at = 0, next; at < _copies.Count; at = next)
        {
            var copy = _copies[at];
            for (next = at + 1; next < _copies.Count && _copies[next].Revision == copy.Revision;)
            {
                next++;
            }

            while (begun < _firsts.Count && _firsts[begun] <= copy.Revision)
            {
                begun++;
            }

            while (ended < _lasts.Count && _lasts[ended] < copy.Revision)
            {
                ended++;
            }

            if (begun - ended <= next - at)
            {
                yield return (copy.Revision, copy.IsTombstone, copy.IsOdd, Read(copy));
            }
        }
    }

    public void Visit(in FoundEntry entry)
    {
        _hasBuckets |= entry.IsBucket;
        if (!RevisionKey.TryRead(entry.Key, out var revision, out var isTombstone) || revision <= RecordGap.Start
            || !RecordSurvey.IsWellFormed(
                revision, isTombstone, StoredKeyValue.ParseOrEmpty(entry.Value), entry.Value.Length))
        {
            EndPart();
            return;
        }

        if (revision <= _part?.Last)
        {
            EndPart();
        }

        _part = (_part?.First ?? revision, revision);
        if (_isWanted(revision))
        {
            _copies.Add(new(revision, entry.ValueOffset, entry.Value.Length, _file, isTombstone, entry.HasOddPage));
        }
    }

    public void Lose(string problem) => EndPart();

    private void Scan(SalvageWork work)
    {
        byte[] buffer = [];
        for (_file = 0; _file < _files.Count; _file++)
        {
            var pages = _files[_file];
            for (var page = 0; page < pages.Count; page++)
            {
                work.Step("searching all pages", (long)page * pages.PageBytes, pages.File.Length);
                _hasBuckets = false;
                pages.ReadLeaf(page, this, ref buffer);
                EndPart();
                if (_hasBuckets && _file == 0)
                {
                    Roots.Add(new FoundRoot((ulong)page, default));
                }
            }
        }
    }

    private void EndPart()
    {
        if (_part is var (first, last))
        {
            _firsts.Add(first);
            _lasts.Add(last);
            _part = null;
        }
    }

    private byte[] Read(Copy copy)
    {
        var stored = new byte[copy.Bytes];
        _files[copy.File].File.Read(copy.Offset, stored);
        return stored;
    }

    private readonly record struct Copy(
        Revision Revision, long Offset, int Bytes, byte File, bool IsTombstone, bool IsOdd);
}
