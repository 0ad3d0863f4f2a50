using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Disk.Unsafe;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Offline.Backups;
using Netcd.Setup.Nodes;

namespace Netcd.Commands.Nodes;

/// <summary>The steps with <c>etcdutl node</c> that follow a change of members, a recovery and a restore.</summary>
public static class NodeSteps
{
    public const string NewMemberFlag = "new-member";

    public static void Show(this ProgramConsole console, IEnumerable<Remedy> steps)
    {
        foreach (var step in steps)
        {
            console.Instruct(step.Text, step.Command is { } command ? [command] : []);
        }
    }

    /// <summary>Returns the steps that start a member which has just been added.</summary>
    public static IEnumerable<Remedy> ToJoin(
        this NodeCommands node, string clusterId, ListedMember member, string initialCluster)
    {
        var (control, layout) = (node.Control, node.Member.Layout);
        var first = layout switch
        {
            NodeLayout.Kubeadm or NodeLayout.Kubespray => null,
            NodeLayout.K3s or NodeLayout.Rke2 =>
                $"{control.Layout} makes the settings itself, but first needs {node.Member.JoinSetting}. ",
            _ => "First give it these settings. ",
        };
        Remedy join = new(
            $"Under {control.Layout}, run this on the machine of {member.Name}, if an earlier member is set up there. "
            + $"{first}This stops the earlier one{(first is null ? ", writes the settings" : "")}, and moves its data "
            + "to member.old.",
            control.Pasted(
                $"etcdutl node join{MemberControl.Select(clusterId, member with { Id = "" })} "
                + $"--{NewMemberFlag}={member.Id} --name={ShellText.Quote(member.Name)} "
                + $"--initial-cluster={ShellText.Quote(initialCluster)}"));
        return [join, .. node.ToStart("Then start it:", clusterId, member)];
    }

    /// <summary>Returns the start of a member that gets a new ID in its recovery.</summary>
    public static IEnumerable<Remedy> ToStartRecovered(this NodeCommands node, string clusterId, ListedMember member) =>
        node.ToStart($"Under {node.Control.Layout}, this starts {member.Name}:", clusterId, member with { Id = "" });

    /// <summary>Returns the steps after a restore, if it is or may be for a member of this machine.</summary>
    public static IEnumerable<Remedy> AfterRestore(ProgramConsole console, RestoreOptions restored, bool isNamed)
    {
        var all = NodeCommands.Search(static search => search.FindAll());
        var urls = restored.InitialAdvertisePeerUrls.Split(',');
        var root = Path.GetFullPath(restored.DataDirectory).TrimEnd('/');

        // Beside a second cluster, only the restore's own flags tell which one is meant.
        var found = all.FirstOrDefault(one => NodeCommands.Uses(one, root))
            ?? all.FirstOrDefault(one => isNamed && one.Name == restored.Name && urls.Any(one.HasPeerUrl))
            ?? (NodeCommands.Search(static search => search.FindLikely()) is [var only] ? only : null);
        if (NodeCommands.Of(found, console) is not { Member: var member } node
            || member.DataDirectory.StartsWith($"{root}/", StringComparison.Ordinal)
            || (!NodeCommands.Uses(member, root) && isNamed && restored.Name != member.Name))
        {
            return [];
        }

        // With other peer URLs than its own, the member could be reached by no other.
        var (clusterId, own) = node.Control.Own!.Value;
        if ((!NodeCommands.Uses(member, root) && !isNamed) || own.PeerUrls.Except(urls).Any())
        {
            var alone = CommandText.Alone(own);
            return own.PeerUrls.Count == 0
                ? []
                : [new($"To run {member} on this data as a cluster of one, restore again with these flags:", alone)];
        }

        return node.ToPlace(root, restored.WalDirectory ?? "", clusterId, own);
    }

    private static IEnumerable<Remedy> ToPlace(
        this NodeCommands node, string root, string log, string clusterId, ListedMember own)
    {
        // If the restore has written the member's own directory, nothing tells the old cluster's ID.
        var (control, member) = (node.Control, node.Member);
        var isInPlace = FileIdentity.AreSame(root, member.DataDirectory);
        var others = $"Before {member} starts on this data, stop all other members of the old cluster";
        Remedy stop = isInPlace || clusterId is "" ? new($"{others}.") : new(
            $"{others}, each on its machine:", control.Pasted($"etcdutl node stop{CommandText.Expect(clusterId)}"));
        if ((log is "" ? "" : Path.GetFullPath(log).TrimEnd('/')) != member.WalDirectory || (!isInPlace && log != ""))
        {
            return
            [
                stop,
                new("Stop this one too, and give it the restored --data-dir and --wal-dir. Its user must own them. "
                    + "Then start it."),
            ];
        }

        Remedy place = new(
            isInPlace
                ? "This gives the files to the member's user, and starts it:"
                : "This stops the member here, moves its data to member.old, and starts it on the restored data:",
            control.Pasted(
                $"etcdutl node restore --from={ShellText.Quote(root)}{MemberControl.Select(clusterId, own)}"));
        return [stop, place, node.ToReadLog()];
    }

    private static IEnumerable<Remedy> ToStart(
        this NodeCommands node, string lead, string cluster, ListedMember member) =>
        [node.Control.Fit(new Remedy(lead).Starts(cluster, member)), node.ToReadLog()];

    private static Remedy ToReadLog(this NodeCommands node) =>
        new("This shows its log:", node.Control.Pasted(node.Control.LastLines));
}
