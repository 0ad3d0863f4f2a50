using System.Numerics;
using Netcd.Base;

namespace Netcd.Bbolt.Free;

/// <summary>A set of page numbers below a bound, one bit each.</summary>
internal sealed class PageSet(int pages)
{
    private const int WordBits = 64;

    private readonly ulong[] _words = new ulong[(pages + WordBits - 1) / WordBits];

    /// <summary>The bound.</summary>
    public int Pages => pages;

    /// <summary>Returns the set whose <see cref="Word"/> is a function, as far as that is below the bound.</summary>
    public static PageSet Of(int pages, Func<int, ulong> word)
    {
        var set = new PageSet(pages);
        for (var i = 0; i < set._words.Length; i++)
        {
            set._words[i] = word(i) & (ulong.MaxValue >> Math.Max(0, ((i + 1) * WordBits) - pages));
        }

        return set;
    }

    /// <summary>Returns the lowest page that only one of two sets has; null if they are equal.</summary>
    public int? FirstDifference(PageSet other)
    {
        for (var i = 0; i < Math.Max(_words.Length, other._words.Length); i++)
        {
            if (Word(i) != other.Word(i))
            {
                return (i * WordBits) + BitOperations.TrailingZeroCount(Word(i) ^ other.Word(i));
            }
        }

        return null;
    }

    public bool Contains(int page) => (_words[page / WordBits] & (1UL << (page % WordBits))) != 0;

    /// <summary>Adds a page; false if it is in the set already.</summary>
    public bool Add(int page)
    {
        Invariant.Check((uint)page < (uint)pages, $"page {page} of {pages}");
        ref var word = ref _words[page / WordBits];
        var bit = 1UL << (page % WordBits);
        if ((word & bit) != 0)
        {
            return false;
        }

        word |= bit;
        return true;
    }

    public void Remove(int page) => _words[page / WordBits] &= ~(1UL << (page % WordBits));

    /// <summary>Returns pages 64 × index to 64 × index + 63, lowest bit first.</summary>
    public ulong Word(int index) => index < _words.Length ? _words[index] : 0;
}
