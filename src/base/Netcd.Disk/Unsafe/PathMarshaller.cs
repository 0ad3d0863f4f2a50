using System.Runtime.InteropServices;
using System.Runtime.InteropServices.Marshalling;
using Netcd.Base;

namespace Netcd.Disk.Unsafe;

/// <summary>Passes paths to libc, including those with bytes that are not UTF-8 (<see cref="ByteText"/>).</summary>
[CustomMarshaller(typeof(string), MarshalMode.ManagedToUnmanagedIn, typeof(PathMarshaller))]
internal static unsafe class PathMarshaller
{
    /// <exception cref="IOException">The path contains a zero byte, at which libc would cut it off.</exception>
    public static byte* ConvertToUnmanaged(string path)
    {
        var bytes = ByteText.Bytes(path);
        if (bytes.Contains((byte)0))
        {
            throw new IOException($"{path.Replace("\0", "\\0", StringComparison.Ordinal)}: zero byte in a name");
        }

        var unmanaged = (byte*)NativeMemory.Alloc((nuint)bytes.Length + 1);
        bytes.CopyTo(new Span<byte>(unmanaged, bytes.Length));
        unmanaged[bytes.Length] = 0;
        return unmanaged;
    }

    public static void Free(byte* unmanaged) => NativeMemory.Free(unmanaged);
}
