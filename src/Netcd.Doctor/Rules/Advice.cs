using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Rules;

/// <summary>Steps that several rules recommend.</summary>
internal static class Advice
{
    public static Remedy ReadLog(object member) =>
        new(
            $"Read the last log lines of {member}, on its machine. With kubeadm, crictl logs shows them.",
            "journalctl -u etcd -n 50");

    public static Remedy SlowLog(object member) => new(
        $"On the machine of {member}, look for a slow disk or expensive requests in its log.",
        "journalctl -u etcd -n 500 | grep -E 'slow fdatasync|took too long|snapshot'");

    /// <summary>Returns the command that saves the data of an endpoint that has given its status.</summary>
    public static string Snapshot(ClusterView cluster, EndpointObservation seen) => cluster.Commands.Etcdctl(
        $"snapshot save {CommandText.Quote(seen.Statuses[^1].MemberId + ".db")}", seen.Endpoint);

    /// <summary>
    /// Returns the step that moves the leadership away from slow members, if it is there and can move.
    /// </summary>
    public static Remedy[] MoveLeader(ClusterView cluster, IReadOnlyCollection<AnsweringMember> slow) =>
        cluster.Leader is { } leader && slow.Contains(leader)
        && cluster.Answering.Except(slow).FirstOrDefault(static one => one.Member.HasQuorum) is { } target
            ?
            [
                new(
                    $"Let {target} lead instead of {leader}.",
                    cluster.Commands.Etcdctl($"move-leader {CommandText.Quote(target.Id)}", leader.Seen.Endpoint)),
            ]
            : [];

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
