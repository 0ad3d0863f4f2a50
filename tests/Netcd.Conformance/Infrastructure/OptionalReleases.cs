namespace Netcd.Conformance.Infrastructure;

/// <summary>
/// The releases of real etcd that <c>tools/get-peers</c> cannot fetch, because Debian has no packages of them. Tests use
/// one if <see cref="Programs.Peers"/> has a folder such as <c>3.7.1</c> with etcd, etcdctl and etcdutl.
/// </summary>
internal static class OptionalReleases
{
    /// <summary>The folder of a release of netcd; null for other programs.</summary>
    public static string? Released(ServerKind kind) => kind switch
    {
        ServerKind.NetcdD163c43 => Path.Combine(Programs.Peers, "netcd-d163c43"),
        ServerKind.Netcd020 => Path.Combine(Programs.Peers, "netcd-d729b865"),
        ServerKind.Netcd96a27f5f => Path.Combine(Programs.Peers, "netcd-96a27f5f"),
        ServerKind.Netcd030 => Path.Combine(Programs.Peers, "netcd-95409bc7"),
        _ => null,
    };

    /// <summary>The newest etcd that this machine has, which benchmarks compare with.</summary>
    public static ServerKind NewestGo =>
        FolderOf("3.7") is not null ? ServerKind.Go37 : FolderOf("3.6") is not null ? ServerKind.Go36 : ServerKind.Go;

    /// <summary>The newest folder of a release such as <c>3.7</c>; null if there is none.</summary>
    public static string? FolderOf(string release) => Directory.Exists(Programs.Peers)
        ? Directory.GetDirectories(Programs.Peers, $"{release}.*")
            .MaxBy(path => Version.TryParse(Path.GetFileName(path), out var version) ? version : new Version())
        : null;

    /// <summary>
    /// Why something that needs these programs is left out, in the words that <c>tools/run-tests</c> lists. Null if all
    /// are there.
    /// </summary>
    public static string? LeftOut(params ServerKind[] needed)
    {
        if (needed.Select(Released).OfType<string>().FirstOrDefault(folder => !Directory.Exists(folder)) is { } absent)
        {
            return $"left out (NETCD_PEERS has no {Path.GetFileName(absent)}: run tools/get-released)";
        }

        var missing = needed.Order().Select(NameOf).OfType<string>().Where(name => FolderOf(name) is null).ToList();
        return missing.Count == 0 ? null : $"left out (NETCD_PEERS has no etcd {string.Join(" and no ", missing)})";
    }

    private static string? NameOf(ServerKind kind) => kind switch
    {
        ServerKind.Go36 => "3.6",
        ServerKind.Go37 => "3.7",
        _ => null,
    };
}
