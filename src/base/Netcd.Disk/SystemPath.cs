using Netcd.Base;
using Netcd.Disk.Unsafe;
using Netcd.Native;

namespace Netcd.Disk;

/// <summary>
/// Turns a path into a name under which .NET opens the same file as the system does. .NET removes <c>..</c> together
/// with the name before it, even if that is a symbolic link to another directory, and it replaces bytes that are not
/// UTF-8.
/// </summary>
public static class SystemPath
{
    private const string Up = "/..";

    // Files with such bytes in their names stay open, because their descriptors are the only names that remain.
    private static readonly List<FileDescriptor> Held = [];

    /// <summary>How to compare paths. The usual file systems of Windows and macOS ignore case.</summary>
    public static StringComparison Comparison => OperatingSystem.IsWindows() || OperatingSystem.IsMacOS()
        ? StringComparison.OrdinalIgnoreCase
        : StringComparison.Ordinal;

    /// <summary>Returns the path itself in nearly all cases, and always for a file that does not exist.</summary>
    public static string Of(string path)
    {
        ArgumentNullException.ThrowIfNull(path);
        try
        {
            return !NativeCalls.AreOn ? path : ByteText.MayHoldBytes(path) ? Hold(path) : WithoutUp(path);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return path;
        }
    }

    /// <summary>Returns the absolute path, with slashes on every system and without one at its end.</summary>
    public static string Full(string path) =>
        Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)).Replace(Path.DirectorySeparatorChar, '/');

    /// <summary>Returns the one spelling by which tables of files know a path. Windows has two separators.</summary>
    internal static string Key(string path) =>
        OperatingSystem.IsWindows() ? Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)) : path;

    /// <summary>Whether the name refers to an open descriptor.</summary>
    internal static bool IsHeld(string path) => path.StartsWith("/proc/self/fd/", StringComparison.Ordinal);

    private static string Hold(string path)
    {
        var file = FileDescriptor.Open(path, NativeMethods.OpenPathOnly, 0);
        lock (Held)
        {
            Held.Add(file);
        }

        return NameOf(file);
    }

    // Replace only the part up to the last "..", because links after it may change while the program runs.
    private static string WithoutUp(string path)
    {
        var last = path.EndsWith(Up, StringComparison.Ordinal)
            ? path.Length - Up.Length
            : path.LastIndexOf(Up + "/", StringComparison.Ordinal);
        if (last <= 0)
        {
            return path;
        }

        var end = last + Up.Length;
        using var directory = FileDescriptor.Open(path[..end], NativeMethods.OpenPathOnly, 0);
        return new FileInfo(NameOf(directory)).LinkTarget is { } target
            ? target.TrimEnd('/') + (end < path.Length ? path[end..] : "/")
            : path;
    }

    private static string NameOf(FileDescriptor file) => $"/proc/self/fd/{file.DangerousGetHandle()}";
}
