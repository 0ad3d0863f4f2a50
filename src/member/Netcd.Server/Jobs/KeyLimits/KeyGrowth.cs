using Netcd.Base;
using Netcd.State.Machine.KeyValues;
using Netcd.State.Machine.Requests;
using Netcd.Store.Mvcc;
using Netcd.Store.Ranges;

namespace Netcd.Server.Jobs.KeyLimits;

/// <summary>What a request would do to the number of keys under a limited prefix.</summary>
public sealed record KeyGrowth(PrefixCount Before, long Created, long Deleted)
{
    /// <summary>By how many keys the prefix grows; if it does not, the keys that are new.</summary>
    public long Added => Created > Deleted ? Created - Deleted : Created;

    // Also if the prefix does not grow. Two members may each count on the same deletion, and that must not add up.
    internal bool IsExcess => Created - Deleted > Before.Rule.KeysMax - Before.Keys;

    /// <summary>Returns the prefixes that would get new keys at the current revision, and whose rule refuses.</summary>
    internal static List<KeyGrowth> Of(
        MvccStore store, KeyLimitRules rules, InternalRequestKind kind, ReadOnlySpan<byte> message)
    {
        while (true)
        {
            try
            {
                var view = new StoreView(store);
                return Of(view, rules, PlannedWrites.Of(view, kind, message));
            }
            catch (CompactedMeanwhileException)
            {
                // Start again at the revision that is current now.
            }
        }
    }

    private static List<KeyGrowth> Of(StoreView view, KeyLimitRules rules, PlannedWrites writes)
    {
        var created = new SortedDictionary<byte[], (KeyLimit Rule, long Keys)>(KeyComparer.Instance);
        foreach (var key in writes.Puts)
        {
            var matches = rules.Match(key).FindAll(static match => match.Rule.Action == KeyLimitAction.Refuse);
            if (matches.Count > 0 && (writes.DeletedIn(key, [.. key, 0]).Any() || Count(view, key, []) == 0))
            {
                foreach (var (length, rule) in matches)
                {
                    created[key[..length]] = (rule, created.GetValueOrDefault(key[..length]).Keys + 1);
                }
            }
        }

        List<KeyGrowth> growths = [];
        foreach (var (prefix, (rule, keys)) in created)
        {
            var end = PrefixPattern.EndOf(prefix);
            var deleted = writes.DeletedIn(prefix, end).Sum(range => Count(view, range.Key, range.End));
            growths.Add(new KeyGrowth(new PrefixCount(rule, prefix, Count(view, prefix, end)), keys, deleted));
        }

        return growths;
    }

    private static long Count(StoreView view, byte[] key, byte[] end)
    {
        var query = new RangeQuery { Key = key, RangeEnd = end, CountOnly = true };
        if (view.Range(query, out var selection) != StoreStatus.Ok || selection is null)
        {
            throw new CompactedMeanwhileException();
        }

        var count = selection.Count;
        selection.Release();
        return count;
    }
}
