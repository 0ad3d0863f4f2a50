using Netcd.Store.Mvcc;

namespace Netcd.Server.Jobs.KeyLimits;

/// <summary>
/// Finds the prefixes in the store that a rule applies to. It reads only the index, and jumps from folder to folder.
/// </summary>
public static class KeySurvey
{
    /// <summary>Returns the prefixes of a rule with the most keys. One without wildcards is there if empty.</summary>
    internal static IReadOnlyList<PrefixCount> Fullest(
        MvccStore store, KeyLimitRules rules, KeyLimit rule, int countMax, CancellationToken cancellation)
    {
        var fullest = new PriorityQueue<PrefixCount, long>();
        foreach (var prefix in Expand(store, rule.Pattern, 0, rule.Pattern.Literals[0]))
        {
            cancellation.ThrowIfCancellationRequested();
            var keys = rules.Match(prefix).Contains((prefix.Length, rule)) ? Count(store, prefix) : 0;
            if (keys > 0 || rule.Pattern.IsLiteral)
            {
                fullest.Enqueue(new PrefixCount(rule, prefix, keys), keys);
            }

            if (fullest.Count > countMax)
            {
                fullest.Dequeue();
            }
        }

        return [.. fullest.UnorderedItems.Select(static one => one.Element).OrderByDescending(static one => one.Keys)];
    }

    public static long Count(MvccStore store, ReadOnlySpan<byte> prefix) =>
        store.CountLive(prefix, PrefixPattern.EndOf(prefix));

    private static IEnumerable<byte[]> Expand(MvccStore store, PrefixPattern pattern, int part, byte[] head)
    {
        if (part == pattern.Wildcards.Count)
        {
            yield return head;
            yield break;
        }

        for (var from = head; NextFolder(store, head, from, pattern.Wildcards[part]) is { } folder;)
        {
            foreach (var prefix in Expand(store, pattern, part + 1, [.. folder, .. pattern.Literals[part + 1]]))
            {
                yield return prefix;
            }

            from = PrefixPattern.EndOf(folder);
        }
    }

    private static byte[]? NextFolder(MvccStore store, byte[] head, byte[] from, Wildcard wildcard)
    {
        using var keys = store.WalkLive(from, PrefixPattern.EndOf(head));
        while (keys.MoveNext())
        {
            var key = keys.Key;
            if (PrefixPattern.LengthOf(wildcard, key[head.Length..]) is > 0 and var length)
            {
                return key[..(head.Length + length)].ToArray();
            }
        }

        return null;
    }
}

/// <summary>The number of keys under a prefix, and the rule that applies to it.</summary>
public sealed record PrefixCount(KeyLimit Rule, ReadOnlyMemory<byte> Prefix, long Keys);
