using System.Runtime.InteropServices;

namespace Netcd.Store.Indexing;

/// <summary>
/// A range as given in requests. If <paramref name="end"/> is empty, it is the key alone; if it is one zero byte, every
/// key from <paramref name="key"/> on. Otherwise it is the exclusive end, and the range is empty unless it is above the
/// key.
/// </summary>
[StructLayout(LayoutKind.Auto)]
public readonly ref struct RequestedRange(ReadOnlySpan<byte> key, ReadOnlySpan<byte> end)
{
    public ReadOnlySpan<byte> Key { get; } = key;

    public ReadOnlySpan<byte> End { get; } = end;

    /// <summary>Whether the range is a single key.</summary>
    public bool IsSingle => End.IsEmpty;

    /// <summary>Whether the range has no upper bound.</summary>
    public bool IsOpen => End.Length == 1 && End[0] == 0;

    /// <summary>Whether no key can be in the range.</summary>
    public bool IsEmpty => !IsSingle && !IsOpen && Key.SequenceCompareTo(End) >= 0;

    public bool Contains(ReadOnlySpan<byte> key)
    {
        if (IsSingle)
        {
            return key.SequenceEqual(Key);
        }

        return key.SequenceCompareTo(Key) >= 0 && (IsOpen || key.SequenceCompareTo(End) < 0);
    }
}
