namespace Netcd.Disk.Managed;

/// <summary>Compares paths, whichever separators they have on Windows.</summary>
internal sealed class PathComparer : IEqualityComparer<string>
{
    public static readonly PathComparer Instance = new();

    /// <summary>Whether a path is an entry of a directory.</summary>
    public static bool IsIn(string path, string directory) => Instance.Equals(Path.GetDirectoryName(path), directory);

    /// <summary>Whether a path is another, or lies anywhere below it.</summary>
    public static bool IsWithin(string path, string top) => Instance.Equals(path, top)
        || SystemPath.Key(path).StartsWith(SystemPath.Key(top) + Path.DirectorySeparatorChar, StringComparison.Ordinal);

    public bool Equals(string? x, string? y) =>
        x is not { Length: > 0 } || y is not { Length: > 0 } ? x == y : SystemPath.Key(x) == SystemPath.Key(y);

    public int GetHashCode(string obj) =>
        obj.Length == 0 ? 0 : SystemPath.Key(obj).GetHashCode(StringComparison.Ordinal);
}
