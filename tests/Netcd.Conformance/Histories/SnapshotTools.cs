using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Histories;

/// <summary>The programs that save and restore backups. etcd 3.4 has no etcdutl.</summary>
internal static class SnapshotTools
{
    /// <summary>The releases whose tools an operator may use for the cluster.</summary>
    public static List<ServerKind> Choices(HistoryCluster cluster) =>
        cluster.HasNewerThanBase ? Releases.Choices(cluster) : [ServerKind.Go3423, .. Releases.Choices(cluster)];

    public static string Saver(ServerKind kind) => Programs.Of(kind, "etcdctl");

    public static string Restorer(ServerKind kind) => Programs.Of(kind, kind == ServerKind.Go3423 ? "etcdctl" : "etcdutl");
}
