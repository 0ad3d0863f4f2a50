namespace Netcd.Base;

/// <summary>
/// The etcd release to which the server and <c>etcdutl</c> are equivalent. Clients, peers and files get this version.
/// </summary>
public static class ServerVersion
{
    public const string Text = "3.7.1";

    /// <summary>The version of the API, which help pages and <c>version</c> commands show.</summary>
    public const string Api = "3.7";

    /// <summary>Whether a cluster or storage version requires a newer program than this one.</summary>
    public static bool IsNewerThanOurs(string version) => IsLower(Api, version);

    /// <summary>
    /// Whether a version is lower than another one by major and minor number; an empty one is the lowest.
    /// </summary>
    public static bool IsLower(string left, string right) => Parse(left).CompareTo(Parse(right)) < 0;

    private static (int Major, int Minor) Parse(string version)
    {
        var parts = version.Split('.');
        return parts.Length >= 2 && int.TryParse(parts[0], out var major) && int.TryParse(parts[1], out var minor)
            ? (major, minor)
            : (0, 0);
    }
}
