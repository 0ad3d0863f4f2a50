using Netcd.Doctor.Results;

namespace Netcd.Doctor.Cluster;

/// <summary>Steps that several rules recommend.</summary>
internal static class Advice
{
    public static Remedy ReadLog(object member) =>
        new($"Read the last log lines of {member}, on its machine.", "journalctl -u etcd -n 50");

    public static Remedy SaveSnapshot(ClusterView cluster, AnsweringMember member) => new(
        $"Save the data of {member} first.",
        cluster.Commands.Etcdctl($"snapshot save {CommandText.Quote($"{member.Id}.db")}", member.Seen.Endpoint));

    /// <param name="cluster">The cluster.</param>
    /// <param name="member">The member to replace.</param>
    /// <param name="lead">The start of the first sentence, which says when to do it.</param>
    public static Remedy[] Replace(ClusterView cluster, MemberView member, string lead)
    {
        var others = string.Join(
            ',', cluster.Members.Where(one => one != member && one.HasQuorum).Select(static one => one.Endpoint));
        var endpoints = others.Length > 0 ? others : null;
        var urls = CommandText.Quote(string.Join(',', member.Listed.PeerUrls));
        return
        [
            new($"{lead}, stop {member} and remove it.", cluster.Commands.Etcdctl(Remove(member), endpoints)),
            new(
                "Add it again, and start it on an empty data directory with the printed settings.",
                cluster.Commands.Etcdctl(
                    $"member add --peer-urls={urls} -- {CommandText.Quote(member.Listed.Name)}", endpoints)),
        ];
    }

    public static string Remove(MemberView member) => $"member remove {CommandText.Quote(member.Id)}";

    /// <summary>Says how many more failures the cluster survives, if these voters work.</summary>
    public static string Margin(ClusterView cluster, int working) => (working - cluster.Quorum) switch
    {
        <= 0 => "One more failure stops the cluster.",
        var spare => $"The cluster survives only {Phrases.Count(spare, "more failure")}.",
    };
}
