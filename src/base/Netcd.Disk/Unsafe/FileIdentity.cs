namespace Netcd.Disk.Unsafe;

/// <summary>Tells whether two paths lead to one file, also through links and mounts.</summary>
public static class FileIdentity
{
    /// <summary>False also if one of them is missing.</summary>
    public static bool AreSame(string one, string other) => FileStatus.AreSame(one, other) == true;

    /// <summary>Returns a time since which the path has led to its file; null if that is unknown.</summary>
    public static DateTimeOffset? Since(string path) => FileStatus.ChangeTimeOf(path);

    /// <summary>Whether the first path leads to an undeleted file, and the second to another or none.</summary>
    public static bool Differ(string one, string other) =>
        FileStatus.AreSame(one, one) == true && !AreSame(one, other);
}
