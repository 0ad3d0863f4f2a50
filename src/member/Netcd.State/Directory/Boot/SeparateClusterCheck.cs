using Netcd.Base;
using Netcd.State.Directory.Flags;
using Netcd.State.Machine.Membership;

namespace Netcd.State.Directory.Boot;

/// <summary>
/// Warns if --initial-cluster describes another cluster than the data does. A member with data ignores the flag, so
/// members that were each started alone stay separate clusters, and all look healthy. The flag is out of date after any
/// change of members, so only a difference that such changes do not explain counts. No host name is looked up.
/// </summary>
internal static class SeparateClusterCheck
{
    internal const string Message =
        "ignored --initial-cluster: the data belongs to a cluster without the other members that it names";

    private const string Remedy =
        "if you do not need this member's keys, stop it, move its data directory (and --wal-dir) away, and start it "
        + "again. To keep them, correct its peer URL with 'etcdctl member update', and add the others with "
        + "'etcdctl member add'. If the cluster is as you want it, remove the flag";

    /// <summary>Compares the flag with the newest membership in a member's files.</summary>
    internal static void Report(DirectoryOptions options, MemberId self, MembershipView view)
    {
        if (!IsSeparate(options, self, view))
        {
            return;
        }

        options.Log?.Log(
            RaftLogLevel.Warning,
            Message,
            ("initial-cluster", Pairs(options.InitialCluster)),
            ("members-in-data", Pairs(view.Members.Select(peer => new InitialMember(peer.Name, peer.PeerUrls)))),
            ("data-dir", options.DataDirectory),
            ("remedy", Remedy));
    }

    private static bool IsSeparate(DirectoryOptions options, MemberId self, MembershipView view)
    {
        // A member that has joined may have only a part of the log, while its flag names the newest members. A member
        // that is alone cannot be behind.
        if (!view.Lists(self) || (!options.IsNewCluster && view.Members.Count > 1))
        {
            return false;
        }

        // Only the id of a removed member is stored, so it may be any of the others in the flag.
        return options.InitialCluster.Count - 1 > view.Removed.Count
            && !view.Members.Any(peer => peer.Id != self && IsInFlag(options, peer));
    }

    private static bool IsInFlag(DirectoryOptions options, ClusterMember peer) => options.InitialCluster.Any(named =>
        named.Name == peer.Name
        || named.PeerUrls.Intersect(peer.PeerUrls, StringComparer.Ordinal).Any()
        || ClusterIdentity.MemberIdOf(named.PeerUrls, options.InitialClusterToken) == peer.Id);

    private static string Pairs(IEnumerable<InitialMember> members) =>
        string.Join(',', members.SelectMany(static member => member.PeerUrls.Select(url => $"{member.Name}={url}")));
}
