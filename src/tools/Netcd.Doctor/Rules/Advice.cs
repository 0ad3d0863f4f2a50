using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Rules;

/// <summary>Steps that several rules recommend.</summary>
internal static class Advice
{
    public static Remedy ReadLog(object member) => Remedy.Reading(
        $"Read the last log lines on the machine of {member}.{MemberControl.OtherLogs}", static one => one.LastLines);

    /// <summary>Takes members or endpoints, and leaves out the one on whose machine the check has run.</summary>
    public static Remedy[] OnNode(ClusterView cluster, IEnumerable<object> members) =>
        Phrases.List(members.Except([cluster.Local, cluster.Observations.Node?.Endpoint])) is [_, ..] names
            ? [new($"On the machine of {names}, examine the member's process, files and log.", "etcdctl doctor "
                + (cluster.Commands.Flags is [var flag, ..] && flag.StartsWith("--node=", StringComparison.Ordinal)
                    ? CommandText.Quote(flag) : "--node"))]
            : [];

    public static Remedy JudgeFiles(ClusterView cluster, IReadOnlyList<MemberView> members) => new Remedy(
        $"If {Phrases.List(members)} ends again at once, stop it, and examine its data directory on its machine.",
        "etcdutl doctor --data-dir=DIR").Stops(cluster, members);

    public static Remedy Stops(this Remedy step, ClusterView cluster, params IEnumerable<MemberView> members) =>
        step.Stops(cluster.ClusterId, members.Select(static one => one.Listed));

    public static Remedy Starts(this Remedy step, ClusterView cluster, params IEnumerable<MemberView> members) =>
        step.Starts(cluster.ClusterId, members.Select(static one => one.Listed));

    public static Remedy CheckDisk(object member) => new(
        $"On the machine of {member}, see whether the disk hangs. The kernel's log may tell why.",
        "iostat -x 1 5; dmesg | tail");

    public static Remedy SlowLog(object member) => Remedy.Reading(
        $"On the machine of {member}, look for a slow disk or expensive requests in its log.",
        static one => $"{one.Log} -n 500 | grep -E 'slow fdatasync|took too long|snapshot'");

    /// <summary>Returns the command that saves the data of an endpoint that has given its status.</summary>
    public static string Snapshot(ClusterView cluster, EndpointObservation seen) =>
        cluster.Commands.SaveSnapshot(SnapshotName(seen), seen.Endpoint);

    /// <summary>With the revision in it, the file of an earlier incident is not in the way.</summary>
    public static string SnapshotName(EndpointObservation seen) =>
        $"{seen.Statuses[^1].MemberId}-{seen.Statuses[^1].Revision}.db";

    /// <summary>
    /// Returns the step that moves the leadership away from slow members, if it is there and can move.
    /// </summary>
    public static Remedy[] MoveLeader(ClusterView cluster, IReadOnlyCollection<AnsweringMember> slow) =>
        cluster.Leader is { } leader && slow.Contains(leader)
        && cluster.Answering.Except(slow).FirstOrDefault(static one => one.Member.HasQuorum) is { } target
            ?
            [
                new(
                    $"If {leader} still leads, let {target} lead instead. A higher --leader-priority undoes this.",
                    cluster.Commands.Etcdctl($"move-leader {CommandText.Quote(target.Id)}", leader.Seen.Endpoint)),
            ]
            : [];

    /// <param name="cluster">The cluster.</param>
    /// <param name="members">The members to replace.</param>
    /// <param name="lead">The start of the first sentence, which says when to do it.</param>
    public static Remedy[] Replace(ClusterView cluster, IReadOnlyList<MemberView> members, string lead)
    {
        var others = string.Join(
            ',', cluster.Members.Except(members).Where(static one => one.HasQuorum).Select(static one => one.Endpoint));
        string Etcdctl(string arguments) => cluster.Commands.Etcdctl(arguments, others.Length > 0 ? others : null);

        // A cluster refuses to add a member while another is down, so all but the first are removed before that one is
        // replaced. A learner that came back as a voter could cost the quorum.
        return
        [
            .. members.Skip(1).Select(one =>
                new Remedy($"{lead}, stop {one} and remove it.", Etcdctl(Remove(one))).Stops(cluster, one)),
            new Remedy(
                $"{lead}, stop {members[0]} and replace it. The command says when to start it on an empty directory.",
                Etcdctl($"member replace {CommandText.Quote(members[0].Id)}")).Stops(cluster, members[0]),
            .. members.Skip(1).Select(one => new Remedy(
                $"Then add {one} again, and start it on an empty data directory with the printed settings.",
                Etcdctl(CommandText.MemberAdd(one.Listed)))),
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
