using Netcd.Base;
using Netcd.Store.Mvcc;

namespace Netcd.Store.Tests;

/// <summary>Applies random log entries to a store and its model, in phases of different patterns.</summary>
internal sealed class ModelWriter(HistoryModel model, MvccStore store, Prng random)
{
    // Runs with this many keys leave gaps in the first ones, and then change only the rest.
    private const int KeysWithGaps = 2500;

    private readonly int _firstKey = model.KeyCount == KeysWithGaps ? 2000 : 0;

    // Every commit copies the file, so only some runs have large values, and only a few.
    private int _largeValuesLeft = random.Percent(25) ? 4 : 0;
    private Pattern _pattern;
    private int _key;

    private enum Pattern
    {
        Ascending,
        Descending,
        FewKeys,
        Scattered,
        Deleting,
    }

    /// <summary>
    /// Returns ascending keys. A leaf of the index holds 88 of the short ones, 6 of those with a tail of 500 bytes, and
    /// only handles of longer ones.
    /// </summary>
    public static byte[][] MakeKeys(Prng random)
    {
        int[] counts = [30, 300, 2000, KeysWithGaps];
        int[] prefixes = [0, 0, 0, 0, 40, 510];
        int[] tails = [0, 0, 0, 0, 30, 500, 520];
        var keys = new byte[counts[random.Next(counts.Length)] + 1][];
        var (prefix, tail) = (0, 0);
        for (var i = 0; i < keys.Length; i++)
        {
            if (i % 256 == 0)
            {
                (prefix, tail) = (prefixes[random.Next(prefixes.Length)], tails[random.Next(tails.Length)]);
            }

            var length = random.Next(200) == 0 ? random.Next(5000) : tail;
            keys[i] = keys.Length > KeysWithGaps
                ? [(byte)(1 + (i >> 8)), (byte)i]
                : [(byte)(1 + (i >> 8)), .. new byte[prefix], (byte)i, .. new byte[length]];
        }

        return keys;
    }

    /// <summary>Applies one entry. True if it was a compaction.</summary>
    public bool ApplyEntry()
    {
        if (random.Percent(4))
        {
            _pattern = (Pattern)random.Next(5);
            _key = random.Next(model.KeyCount);
        }

        var compacted = store.CurrentRevision - Pick(0, 0, 1, 30);
        var compacts = random.Percent(2) && compacted > Math.Max(1, model.Compacted);
        using (store.Backend.EnterWrite())
        {
            if (compacts)
            {
                model.Compacted = compacted;
                Assert.Equal(StoreStatus.Ok, store.Compact(compacted, out _));
            }
            else
            {
                Write();
            }

            store.Backend.SetConsistent(model.EndEntry(store.CurrentRevision), new Term(1));
        }

        return compacts;
    }

    private void Write()
    {
        var main = store.CurrentRevision + 1;
        var transaction = store.BeginWrite();
        try
        {
            if (_firstKey > 0 && main <= 3)
            {
                MakeGaps(transaction, main);
                return;
            }

            if (random.Percent(_pattern switch { Pattern.Deleting => 50, Pattern.FewKeys => 20, _ => 4 }))
            {
                var from = NextKey();
                var count = _pattern == Pattern.FewKeys ? 1 : Pick(1, 1, 10, 100, 100, 300);
                Delete(transaction, main, from, Math.Min(model.KeyCount, from + count));
            }

            var puts = _pattern is Pattern.Ascending or Pattern.Descending ? Pick(1, 1, 1, 64) : Pick(0, 1, 1, 2);
            for (var i = 0; i < puts; i++)
            {
                Put(transaction, main, NextKey());
            }
        }
        finally
        {
            transaction.End();
        }
    }

    // The first revision fills the leaves, and the second deletes enough that a compaction empties some of them.
    private void MakeGaps(WriteTransaction transaction, long main)
    {
        for (var key = 0; key < _firstKey; key++)
        {
            if (main == 2)
            {
                Put(transaction, main, key);
            }
            else if (key % 200 == 92)
            {
                Delete(transaction, main, key, key + 108);
            }
        }
    }

    private void Delete(WriteTransaction transaction, long main, int from, int to)
    {
        var live = model.Range(from, to, main);
        for (var sub = 0; sub < live.Count; sub++)
        {
            model.Add(new ModelChange(new Revision(main, transaction.Changes + sub), live[sub].Key, 0, 0, 0));
        }

        Assert.Equal(live.Count, transaction.DeleteRange(model.Keys[from], to == from + 1 ? [] : model.Keys[to]));
    }

    private void Put(WriteTransaction transaction, long main, int key)
    {
        // The API refuses transactions that change a key twice.
        if (model.Last(key, main)?.Main == main)
        {
            return;
        }

        var before = model.Live(key, main);
        var put = new ModelChange(
            new Revision(main, transaction.Changes), key, before?.Created ?? main, (before?.Version ?? 0) + 1, Size());
        model.Add(put);
        var outcome = transaction.Put(model.Keys[key], HistoryModel.ValueOf(put), default).Current;
        Assert.Equal((put.Created, put.Version), (outcome.CreateRevision, outcome.Version));
    }

    private int NextKey()
    {
        var count = model.KeyCount - _firstKey;
        return _firstKey + _pattern switch
        {
            Pattern.Ascending => _key = (_key + 1) % count,
            Pattern.Descending => _key = (_key + count - 1) % count,
            Pattern.FewKeys => (_key + random.Next(3)) % count,
            _ => random.Next(count),
        };
    }

    // The large sizes are around a quarter of a segment of the write buffer, around a whole one, and a full request.
    private int Size()
    {
        if (_largeValuesLeft > 0 && random.Next(300) == 0)
        {
            _largeValuesLeft--;
            return Pick(65_536, 262_144, HistoryModel.ValueBytesMax) - random.Next(40);
        }

        return random.Percent(2) ? random.Next(5000) : random.Next(40);
    }

    private int Pick(params ReadOnlySpan<int> choices) => choices[random.Next(choices.Length)];
}
