using System.IO.Hashing;
using Netcd.Base;
using Netcd.State.Machine.Requests;
using Netcd.Store.Schema;
using Netcd.Wal.Salvage;

namespace Netcd.Offline.Salvaging.Remains;

/// <summary>
/// Compares the puts in a state with those in the log before its index, from the last one back. A restored cluster
/// often has the IDs and terms of the old one, and counts its entries from 1 again, so only the writes tell them apart.
/// </summary>
internal sealed class PutComparison
{
    // No client fails this often in a row.
    private const int FailuresMax = 100;

    private readonly List<(ulong Hash, long Revision)> _records = [];
    private readonly List<(ulong Hash, bool IsConditional)> _puts = [];

    internal PutComparison(SalvageWork work, DamagedLog log, FoundState state)
    {
        var total = state.Pages?.File.Length ?? 0;
        new RecordSurvey(state, [], done => work.Step($"reading {state.Name}", done, total)) { Sink = AddRecord }.Run();
        var last = LogIndex.Min(state.Index, log.LastReadable);
        var after = log.Holes(LogIndex.Zero, last) is [.., var hole] ? hole.Last : LogIndex.Zero;
        foreach (var entry in work.Read("comparing it with the log", log, after, last))
        {
            LoggedWrites.VisitPuts(entry, AddPut);
        }

        Compare(state.Buckets.LastCompaction);
    }

    /// <summary>Whether they agree in a put that each has once, and the state lacks none without a condition.</summary>
    internal bool Agree { get; private set; }

    /// <summary>Whether they differ in more than refused requests explain.</summary>
    internal bool Contradict { get; private set; }

    /// <summary>Whether the log has puts that come after all those of the state.</summary>
    internal bool LogHasMore { get; private set; }

    private static ulong Hash(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        XxHash3.HashToUInt64(value, (long)XxHash3.HashToUInt64(key));

    private void AddRecord(Revision revision, bool isTombstone, ReadOnlySpan<byte> stored)
    {
        if (!isTombstone && StoredKeyValue.ParseOrEmpty(stored) is { Key.IsEmpty: false } record)
        {
            _records.Add((Hash(record.Key, record.Value), revision.Main));
        }
    }

    // A put that keeps the value cannot be recognized, so the comparison ends at it.
    private void AddPut(in PutRequestView put, bool isConditional) =>
        _puts.Add((put.IgnoreValue ? 0 : Hash(put.Key, put.Value), isConditional));

    private void Compare(long compacted)
    {
        var (next, unexplained, sinceMatch, failures) = (_records.Count - 1, 0, 0, 0);
        HashSet<ulong> matched = [];
        for (var at = _puts.Count - 1; at >= 0 && next >= 0 && _puts[at].Hash != 0; at--)
        {
            if (_puts[at].Hash == _records[next].Hash)
            {
                LogHasMore |= matched.Count == 0 && at < _puts.Count - 1;
                matched.Add(_records[next--].Hash);
                (sinceMatch, failures) = (0, 0);
            }
            else if (_records[next].Revision > compacted)
            {
                // After the last compaction, the state has every put that has succeeded.
                failures++;
                if (!_puts[at].IsConditional)
                {
                    unexplained++;
                    sinceMatch++;
                }
            }
        }

        // Without a compaction, a state that had applied any put of the log would still have it.
        LogHasMore |= compacted == 0 && _puts.Count > 0 && !_puts.Select(static put => put.Hash)
            .Intersect(_records.Select(static record => record.Hash)).Any();
        Contradict = (sinceMatch > 0 && sinceMatch >= matched.Count) || (matched.Count == 0 && failures > FailuresMax);
        matched.ExceptWith(Repeated(_puts.Select(static put => put.Hash)));
        matched.ExceptWith(Repeated(_records.Select(static record => record.Hash)));
        Agree = unexplained == 0 && failures <= FailuresMax && matched.Count > 0;

        List<ulong> Repeated(IEnumerable<ulong> hashes) =>
            [.. hashes.Where(matched.Contains).CountBy(static hash => hash).Where(static count => count.Value > 1)
                .Select(static count => count.Key)];
    }
}
