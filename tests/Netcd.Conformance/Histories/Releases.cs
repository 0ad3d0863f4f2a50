using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Histories;

/// <summary>The releases of Go etcd in histories. Versions are given by their minor number: 6 is 3.6.</summary>
internal static class Releases
{
    /// <summary>The newest release that every machine has, and the version at which netcd starts a cluster.</summary>
    public const int Base = 5;

    /// <summary>The newest release on this machine. The way to etcd 3.7 leads through 3.6, so it needs both.</summary>
    public static int Newest =>
        OptionalReleases.LeftOut(ServerKind.Go36) is not null ? Base
        : OptionalReleases.LeftOut(ServerKind.Go37) is not null ? 6
        : 7;

    /// <summary>The minor number of a Go release; null for netcd, which runs at every cluster version.</summary>
    public static int? MinorOf(ServerKind kind) => kind switch
    {
        ServerKind.Go3423 => 4,
        ServerKind.Go3516 or ServerKind.Go => 5,
        ServerKind.Go36 => 6,
        ServerKind.Go37 => 7,
        _ => null,
    };

    /// <summary>The Go release that opens data of this cluster version and keeps it, if it is at least 3.5.</summary>
    public static ServerKind For(int version) => version switch
    {
        7 => ServerKind.Go37,
        6 => ServerKind.Go36,
        _ => ServerKind.Go,
    };

    /// <summary>The programs that an operator may choose for a member, apart from etcd 3.4.</summary>
    public static List<ServerKind> Choices(HistoryCluster cluster)
    {
        List<ServerKind> choices = [For(cluster.Version), ServerKind.Netcd];
        if (!cluster.HasNewerThanBase)
        {
            choices.Insert(0, ServerKind.Go3516);
        }

        if (CanUpgrade(cluster) && (cluster.Version == Base || !cluster.HasVersion2Entries))
        {
            choices.Add(For(cluster.Version + 1));
        }

        return choices;
    }

    /// <summary>Whether there is a next release. etcd supports the step to 3.6 only from a late 3.5.</summary>
    public static bool CanUpgrade(HistoryCluster cluster) =>
        cluster.Version >= Base && cluster.Version < cluster.Newest
        && !cluster.Members.Any(member => member.Kind is ServerKind.Go3423 or ServerKind.Go3516);
}
