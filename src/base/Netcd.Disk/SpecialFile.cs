using Netcd.Base;
using Netcd.Disk.Unsafe;

namespace Netcd.Disk;

/// <summary>Recognizes devices, pipes, sockets and open descriptors, which no file may replace.</summary>
public static class SpecialFile
{
    private const int LinksMax = 40;

    /// <summary>
    /// Whether a path leads to a special file, such as <c>/dev/null</c>, <c>/dev/stdout</c> or a named pipe. False if
    /// nothing is there.
    /// </summary>
    public static bool Is(string path)
    {
        var type = FileStatus.TypeOf(path);
        return type switch
        {
            FileStatus.Missing => false,
            FileStatus.Directory or FileStatus.Regular =>
                !ByteText.MayHoldBytes(path) && IsDescriptor(Path.GetFullPath(SystemPath.Of(path))),
            _ => true,
        };
    }

    /// <summary>Whether a path names a socket itself, and not a link to one.</summary>
    public static bool IsSocket(string path) =>
        FileStatus.TypeOf(path) == FileStatus.Socket && new FileInfo(path).LinkTarget is null;

    // Standard output may be a regular file that is already open.
    private static bool IsDescriptor(string path)
    {
        for (var links = 0; links < LinksMax; links++)
        {
            var isOfProcess = path.StartsWith("/proc/", StringComparison.Ordinal)
                && path.Contains("/fd/", StringComparison.Ordinal);
            if (isOfProcess || path.StartsWith("/dev/fd/", StringComparison.Ordinal))
            {
                return true;
            }

            if (new FileInfo(path).LinkTarget is not { } target)
            {
                return false;
            }

            path = Path.GetFullPath(target, Path.GetDirectoryName(path) ?? "/");
        }

        return false;
    }
}
