using Netcd.TestKit;

namespace Netcd.Conformance.Infrastructure;

/// <summary>The programs under test, and the real ones with which they are compared.</summary>
internal static class Programs
{
    /// <summary>netcd's server, as built by <c>./publish</c> (or in the folder given by NETCD_BIN).</summary>
    public static string Netcd => Own("etcd");

    /// <summary>Whether the server is a native program. Otherwise its library is next to it.</summary>
    public static bool NetcdIsNative => !File.Exists(Netcd + ".dll");

    public static string NetcdCtl => Own("etcdctl");

    public static string NetcdUtl => Own("etcdutl");

    public static string GoEtcd => Peer("etcd");

    public static string GoEtcdctl => Peer("etcdctl");

    public static string GoEtcdutl => Peer("etcdutl");

    /// <summary>Leaves the test out unless the programs are native.</summary>
    public static void NeedNative() => Needs.That(NetcdIsNative, "needs native programs, and so a C compiler");

    public static string Server(ServerKind kind) => kind switch
    {
        ServerKind.Netcd => Netcd,
        ServerKind.NetcdOnRuntime => Require(
            Path.Combine(Fixtures.RepositoryRoot, "artifacts", "on-runtime", "etcd"),
            "NETCD_NATIVE=no NETCD_OUTPUT=artifacts/on-runtime ./publish etcd"),
        ServerKind.NetcdBuilt => Require(
            Path.Combine(Fixtures.RepositoryRoot, "src/member/Netcd.Daemon/bin/Release/net11.0/etcd"), "dotnet build src/member/Netcd.Daemon -c Release"),
        _ => Of(kind, "etcd"),
    };

    /// <summary>The program etcd, etcdctl or etcdutl of the same release as a server.</summary>
    public static string Of(ServerKind kind, string name) => kind switch
    {
        ServerKind.Go3423 => OfRelease("3.4.23", name),
        ServerKind.Go3516 => OfRelease("3.5.16", name),
        ServerKind.Go => Peer(name),
        ServerKind.Go36 => Optional("3.6", name),
        ServerKind.Go37 => Optional("3.7", name),
        _ when OptionalReleases.Released(kind) is { } folder => Require(Path.Combine(folder, name), "tools/get-released"),
        _ => Own(name),
    };

    /// <summary>A program of an older release of real etcd: 3.4.23 (without etcdutl) or 3.5.16.</summary>
    public static string OfRelease(string version, string name) =>
        Needs.Download(Path.Combine(Peers, version, name), "tools/get-peers");

    private static string Own(string name) => Require(
        Path.Combine(
            Environment.GetEnvironmentVariable("NETCD_BIN") ?? Path.Combine(Fixtures.RepositoryRoot, "artifacts", "bin"), name),
        "./publish");

    /// <summary>The folder of the programs of other projects.</summary>
    public static string Peers =>
        Environment.GetEnvironmentVariable("NETCD_PEERS") ?? Path.Combine(Fixtures.RepositoryRoot, ".peers");

    private static string Peer(string name)
    {
        var newest = Directory.Exists(Peers)
            ? Directory.GetDirectories(Peers, "3.5.*").Where(path => Path.GetFileName(path) != "3.5.16")
                .MaxBy(path => Version.Parse(Path.GetFileName(path)))
            : null;
        return Needs.Download(Path.Combine(newest ?? Path.Combine(Peers, "3.5"), name), "tools/get-peers");
    }

    private static string Optional(string release, string name) => Path.Combine(
        OptionalReleases.FolderOf(release) ?? throw new InvalidOperationException($"{Peers} has no etcd {release}"), name);

    private static string Require(string path, string command) =>
        File.Exists(path)
            ? path
            : throw new InvalidOperationException($"{path} is missing: run {command} in {Fixtures.RepositoryRoot}");
}
