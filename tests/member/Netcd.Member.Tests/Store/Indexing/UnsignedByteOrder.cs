namespace Netcd.Store.Tests;

internal sealed class UnsignedByteOrder : IComparer<byte[]>
{
    public static readonly UnsignedByteOrder Instance = new();

    public int Compare(byte[]? x, byte[]? y) => x.AsSpan().SequenceCompareTo(y);
}
