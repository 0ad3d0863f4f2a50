using Netcd.Base.Buffers;

namespace Netcd.Web.Gateway;

/// <summary>Provides arrays for request bodies in all their forms. Short ones come from the pool.</summary>
internal static class BodyArrays
{
    // The pool keeps some arrays of each size for every core and thread. For long arrays, this would take hundreds of
    // megabytes.
    private const int PooledBytesMax = 256 * 1024;

    /// <summary>Returns an array of at least this length. It may contain old bytes.</summary>
    public static byte[] Take(int length) =>
        length <= PooledBytesMax
            ? Pool.Rent<byte>(length)
            : GC.AllocateUninitializedArray<byte>(length);

    /// <summary>Returns an array that is no longer used.</summary>
    public static void Return(byte[] bytes)
    {
        if (bytes.Length <= PooledBytesMax)
        {
            Pool.Return(bytes);
        }
    }
}
