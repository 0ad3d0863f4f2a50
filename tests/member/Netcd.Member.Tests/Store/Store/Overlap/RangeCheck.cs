using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Store.Mvcc;
using Netcd.Store.Ranges;
using Netcd.Store.Schema;

namespace Netcd.Store.Tests;

/// <summary>Reads random ranges and hashes while the store changes, and compares them with the model.</summary>
internal sealed class RangeCheck(HistoryModel model, MvccStore store, Prng random)
{
    public void Range()
    {
        var from = random.Percent(30) ? 0 : random.Next(model.KeyCount);
        var to = Math.Min(model.KeyCount, from + Pick(1, 10, 300, 100_000, 100_000));
        var (current, compacted) = (store.CurrentRevision, store.CompactRevision);
        var query = Query(from, to, current);
        var status = store.Range(query, out var selection);
        if (status == StoreStatus.NotBrief)
        {
            Assert.True(query.IsBrief && !query.RangeEnd.IsEmpty);
            status = store.Range(query with { IsBrief = false }, out selection);
        }

        if (status != StoreStatus.Ok)
        {
            Assert.Equal(StoreStatus.Compacted, status);
            Assert.InRange(query.Revision, 1, model.Compacted - 1);
            return;
        }

        Assert.True(query.Revision == 0 || query.Revision >= compacted, "a compacted revision was read");
        Assert.True(selection!.HeaderRevision >= current, "the revision went back");
        var (count, more) = (selection.Count, selection.More);
        var live = model.Range(from, to, query.Revision == 0 ? selection.HeaderRevision : query.Revision);
        var records = Receive(selection);
        Assert.Equal(live.Count, count);
        var candidates = Candidates(query, live);
        var limit = query.Limit > 0 ? (int)query.Limit : int.MaxValue;
        Assert.Equal((Math.Min(candidates.Count, limit), candidates.Count > limit), (records.Count, more));
        AssertOrder(query, candidates, records);
    }

    /// <summary>Walks through all keys several times, which is cheap because no key passes the filter.</summary>
    public void Walks()
    {
        var query = new RangeQuery { Key = [0], RangeEnd = [0], MinModRevision = long.MaxValue };
        var answers = new HashSet<(long Revision, long Count)>();
        for (var i = 0; i < 10; i++)
        {
            Assert.Equal(StoreStatus.Ok, store.Range(query, out var selection));
            answers.Add((selection!.HeaderRevision, selection.Count));
            selection.Release();
        }

        foreach (var (revision, count) in answers)
        {
            Assert.Equal(model.Range(0, model.KeyCount, revision).Count, count);
        }
    }

    public void Hash()
    {
        var revision = Math.Max(1, store.CurrentRevision - Pick(0, 0, 1, 20));
        var status = store.HashKeyValues(revision, out var hash, out _);
        if (status == StoreStatus.CompactionPending)
        {
            Assert.Empty(model.Range(0, model.KeyCount, revision));
        }
        else if (status != StoreStatus.Ok)
        {
            Assert.Equal(StoreStatus.Compacted, status);
            Assert.InRange(revision, 1, model.Compacted - 1);
        }
        else if (model.Range(0, model.KeyCount, revision).Count > 0)
        {
            Assert.Equal(model.Hash(revision, hash.CompactRevision), hash.Hash);
        }
    }

    private static List<ModelChange> Candidates(in RangeQuery query, List<ModelChange> live)
    {
        if (query.CountOnly)
        {
            return [];
        }

        // Without an order or a filter, etcd reads only one key more than the limit, even if it then sorts them.
        if (query.Limit > 0 && query.SortOrder == RangeSortOrder.None && !query.HasFilters)
        {
            return [.. live.Take((int)query.Limit + 1)];
        }

        var (minMod, minCreate) = (query.MinModRevision, query.MinCreateRevision);
        var maxMod = query.MaxModRevision == 0 ? long.MaxValue : query.MaxModRevision;
        var maxCreate = query.MaxCreateRevision == 0 ? long.MaxValue : query.MaxCreateRevision;
        return live.FindAll(put =>
            put.Main >= minMod && put.Main <= maxMod && put.Created >= minCreate && put.Created <= maxCreate);
    }

    private static int Compare(RangeSortTarget target, ModelChange left, ModelChange right) => target switch
    {
        RangeSortTarget.Key => left.Key.CompareTo(right.Key),
        RangeSortTarget.Version => left.Version.CompareTo(right.Version),
        RangeSortTarget.Create => left.Created.CompareTo(right.Created),
        RangeSortTarget.Mod => left.Main.CompareTo(right.Main),
        _ => HistoryModel.ValueOf(left).SequenceCompareTo(HistoryModel.ValueOf(right)),
    };

    // Records that compare as equal may come in any order, but each only once.
    private void AssertOrder(in RangeQuery query, List<ModelChange> candidates, List<byte[]> records)
    {
        var (target, sign) = (query.SortTarget, query.SortOrder == RangeSortOrder.Descend ? -1 : 1);
        candidates.Sort((left, right) => sign * Compare(target, left, right));
        var unseen = candidates.ToDictionary(put => model.Keys[put.Key], KeyComparer.Instance);
        for (var i = 0; i < records.Count; i++)
        {
            var key = StoredKeyValue.Parse(records[i]).Key.ToArray();
            Assert.True(unseen.Remove(key, out var put), "a key is repeated, or does not belong to the answer");
            Assert.True(Compare(target, candidates[i], put) == 0, "a key is out of order");
            model.AssertRecord(put, records[i], query.KeysOnly);
        }
    }

    private RangeQuery Query(int from, int to, long current)
    {
        long Bound() => random.Percent(5) ? 1 + random.Next((int)current) : 0;
        var isSorted = random.Percent(25);
        return new RangeQuery
        {
            Key = model.Keys[from],
            RangeEnd = to == from + 1 ? [] : to == model.KeyCount && random.Percent(50) ? new byte[1] : model.Keys[to],
            Revision = random.Percent(50) ? 0 : Math.Max(1, Pick(current, current - 1, current - 30, model.Compacted)),
            Limit = Pick(0, 0, 1, 10, 100, 101),
            SortOrder = (RangeSortOrder)(isSorted ? random.Next(3) : 0),
            SortTarget = (RangeSortTarget)(isSorted ? random.Next(5) : 0),
            CountOnly = random.Percent(20),
            KeysOnly = random.Percent(30),
            IsBrief = random.Percent(50),
            MinModRevision = Bound(),
            MaxModRevision = Bound(),
            MinCreateRevision = Bound(),
            MaxCreateRevision = Bound(),
        };
    }

    // A slow client pauses for some commits, so that the store copies the rest of its answer.
    private List<byte[]> Receive(RangeSelection selection)
    {
        var field = new byte[selection.KvsLengthBytes];
        var pauses = random.Percent(3) ? 2 : 0;
        selection.StreamSlowly();
        for (var at = 0; at < field.Length;)
        {
            var length = Math.Min(field.Length - at, Pick(7, 500, 16_384, 1_000_000));
            Assert.Equal(length, selection.Fill(field.AsSpan(at, length)));
            at += length;
            if (pauses-- > 0)
            {
                Thread.Sleep(random.Next(60));
            }
        }

        selection.Release();
        List<byte[]> records = [];
        var reader = new ProtoReader(field);
        while (reader.TryReadTag(out _, out var type))
        {
            records.Add(reader.ReadBytes(type).ToArray());
        }

        return records;
    }

    private T Pick<T>(params ReadOnlySpan<T> choices) => choices[random.Next(choices.Length)];
}
