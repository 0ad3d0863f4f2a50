using System.Runtime.InteropServices;
using System.Text;
using Netcd.Native;

namespace Netcd.Disk.Unsafe;

/// <summary>Lists a directory and leaves its access time as it is, which the framework cannot.</summary>
internal static class DirectoryNames
{
    // Where the name begins in struct dirent, on x64 and arm64.
    private const int NameOffset = 19;

    /// <summary>Names of the entries in ordinal order, without <c>.</c> and <c>..</c>.</summary>
    internal static unsafe List<string> Read(string path)
    {
        using var descriptor = FileDescriptor.OpenUnnoticed(path);
        var directory = NativeMethods.OpenDirectory((int)descriptor.DangerousGetHandle());
        if (directory == 0)
        {
            throw NativeError.Last("open", path);
        }

        _ = descriptor.Release();
        try
        {
            var names = new List<string>();
            while (true)
            {
                var entry = NativeMethods.ReadDirectory(directory);
                if (entry is null)
                {
                    break;
                }

                var name = MemoryMarshal.CreateReadOnlySpanFromNullTerminated(entry + NameOffset);
                if (!name.SequenceEqual("."u8) && !name.SequenceEqual(".."u8))
                {
                    names.Add(Encoding.UTF8.GetString(name));
                }
            }

            if (Marshal.GetLastPInvokeError() is var error and not 0)
            {
                throw NativeError.Exception("readdir", path, error);
            }

            names.Sort(StringComparer.Ordinal);
            return names;
        }
        finally
        {
            _ = NativeMethods.CloseDirectory(directory);
        }
    }
}
