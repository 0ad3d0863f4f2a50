using Netcd.Base.TestBuilds;

namespace Netcd.Store.Ranges;

/// <summary>
/// Remembers how many keys follow the latest pages of lists. Each page must tell the count of its whole range. The
/// index finds it from the changes since the list's revision, and walks the range if there are too many. So a list
/// that took long would take ever longer. Thread safe.
/// </summary>
/// <remarks>The count of a finished revision never changes, so entries need no invalidation.</remarks>
internal sealed class PageCounts
{
    private const int KeyBytesMax = 1024;

    private readonly Rest?[] _rests = new Rest?[ListsMax];
    private int _turn;

    private static int ListsMax => Knob.Of(32, least: 1);

    // Requests with smaller limits are rarely continued.
    private static int PageKeysMin => Knob.Of(100, least: 1);

    /// <summary>Whether a page of this query is worth remembering, if it ends with this key.</summary>
    public static bool Wants(in RangeQuery query, ReadOnlySpan<byte> lastKey) =>
        query.Limit >= PageKeysMin && lastKey.Length <= KeyBytesMax && query.RangeEnd.Length <= KeyBytesMax;

    /// <summary>Returns the count of a range that begins right after a remembered page, and forgets that.</summary>
    public long? Take(in RangeQuery query, long revision)
    {
        // Clients continue with the last key and a zero.
        if (query.Key is not [.. var lastKey, 0])
        {
            return null;
        }

        foreach (ref var slot in _rests.AsSpan())
        {
            if (Volatile.Read(ref slot) is { } rest && rest.Revision == revision
                && lastKey.SequenceEqual(rest.LastKey) && query.RangeEnd.SequenceEqual(rest.End))
            {
                Interlocked.CompareExchange(ref slot, null, rest);
                return rest.Count;
            }
        }

        return null;
    }

    /// <summary>Remembers the number of keys between a page's last key and the end of its range.</summary>
    public void Add(long revision, byte[] lastKey, ReadOnlySpan<byte> end, long count)
    {
        var slot = Array.IndexOf(_rests, null) is >= 0 and var free
            ? free
            : (int)((uint)Interlocked.Increment(ref _turn) % _rests.Length);
        Volatile.Write(ref _rests[slot], new Rest(revision, lastKey, end.ToArray(), count));
    }

    private sealed record Rest(long Revision, byte[] LastKey, byte[] End, long Count);
}
