using Netcd.Base;
using Netcd.CommandLine;
using Netcd.Commands.Nodes;
using Netcd.Offline;
using Netcd.Setup.Nodes;

namespace Netcd.Utl.Commands.Nodes;

/// <summary><c>node join</c>: leaves the machine ready for a member that was just added.</summary>
internal static class JoinPlan
{
    private const string NewId = NodeSteps.NewMemberFlag;
    private const string Name = "name";
    private const string InitialCluster = "initial-cluster";

    public static Command AddFlags(Command command)
    {
        command.Flags.String(NewId, "", "The ID of the member that was added").IsRequired = true;
        command.Flags.String(Name, "", "Its name").IsRequired = true;
        command.Flags.String(InitialCluster, "", "Its --initial-cluster").IsRequired = true;
        command.Flags[NodeTarget.PeerUrls].IsRequired = true;
        return command;
    }

    public static NodePlan Of(Invocation invocation, SystemRunner runner)
    {
        var (member, id) = (NodeTarget.Select(invocation), ExpectFlags.Read(invocation, NewId));
        var (name, mark) = (invocation.Text(Name), $"/var/lib/etcd-joined-{id}");

        // It must not leave a voter without the writes that it has acknowledged. The member may have joined by itself
        // meanwhile, or the command may be pasted again after a later replacement.
        if (File.Exists(mark) || HasHad(member, id))
        {
            return new NodePlan([], $"This has been done, so the data of {member.Name} stays.");
        }

        (string Flag, string Value)[] flags =
        [
            (Name, name), (InitialCluster, invocation.Text(InitialCluster)),
            ("initial-advertise-peer-urls", invocation.Text(NodeTarget.PeerUrls)),
            ("initial-cluster-state", "existing"),
        ];
        var file = member.Layout == NodeLayout.Kubeadm ? member.StoppedManifest : member.Source;
        var settings = JoinSettings.Edit(member, NodeFiles.OfMachine, flags);

        // A unit starts again at the next boot, whatever is in its data directory.
        if (settings is null && !member.Joins && member.Unit.Length > 0)
        {
            throw new NodeException(
                $"without its data, {member} could found an empty cluster. Nothing was changed. First give it "
                + $"{member.JoinSetting}");
        }

        NodeStep[] steps =
        [
            .. new MemberSwitch(member, runner).Stop().Steps,
            NodeStep.Of($"Check that its log is not that of {id}.", () =>
            {
                if (HasHad(member, id))
                {
                    throw new NodeException($"{name} has just joined by itself, so its data stays. Start it again");
                }
            }),
            .. settings is null ? [] : new[]
            {
                NodeStep.Of($"Write the settings of {name} to {file}.", () => MemberFiles.Write(file, settings)),
            },
            .. MemberFiles.MoveAside(member),
            NodeStep.Of($"Note that in {mark}.", () => MemberFiles.Write(mark, "")),
        ];
        var next = settings is null ? "Start it when it has the settings of the new member" : "Start it now";
        return new NodePlan(steps, $"{name} has no data, and is stopped. {next}.") { MovesData = true };
    }

    private static bool HasHad(NodeMember member, string id)
    {
        try
        {
            return NodeTarget.IdentityOf(member) is { } stored && (stored.MemberId == id
                || MemberFiles.Of(member.DataDirectory, member.WalDirectory).Read().HasHad(id));
        }
        catch (Exception problem) when (problem is OfflineException or CorruptionException or IOException)
        {
            // Damaged files are the usual reason for a replacement.
            return false;
        }
    }
}
