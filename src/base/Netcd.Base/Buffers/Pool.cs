using System.Buffers;
using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Netcd.Base.Buffers;

/// <summary>
/// Lends arrays. The framework's pool keeps 32 of each size for every processor, and frees one per collection, so a
/// burst of long requests would stay in memory for hours. A server therefore keeps its long arrays apart, and drops
/// them all at intervals. Thread safe.
/// </summary>
/// <remarks>Only idle arrays are dropped, and any pool takes back one that was in use.</remarks>
public static class Pool
{
    private const int LengthMax = 1 << 30;
    private const int ArraysOfOneLengthMax = 64;

    // A pool for each type of item; null while the framework's pool has all arrays.
    private static volatile ConcurrentDictionary<Type, object>? _long;

    /// <summary>Returns an array of at least this length. It may contain old items.</summary>
    public static T[] Rent<T>(int length) =>
        IsShort<T>(length) ? ArrayPool<T>.Shared.Rent(length) : ForLong<T>().Rent(length);

    /// <summary>Takes back an array that is no longer used.</summary>
    public static void Return<T>(T[] array, bool clearArray = false)
    {
        if (IsShort<T>(array.Length))
        {
            ArrayPool<T>.Shared.Return(array, clearArray);
        }
        else
        {
            ForLong<T>().Return(array, clearArray);
        }
    }

    /// <summary>
    /// Leaves the long arrays that are not in use to the collector. The first call starts keeping them apart.
    /// </summary>
    public static void DropLong() => _long = new();

    // Lengths are rounded up to a power of two, so these limits must be ones too.
    private static bool IsShort<T>(int length) => length <= (Unsafe.SizeOf<T>() == 1 ? 64 * 1024 : 4096);

    private static ArrayPool<T> ForLong<T>() => _long is { } pools
        ? (ArrayPool<T>)pools.GetOrAdd(typeof(T), static _ => ArrayPool<T>.Create(LengthMax, ArraysOfOneLengthMax))
        : ArrayPool<T>.Shared;
}
