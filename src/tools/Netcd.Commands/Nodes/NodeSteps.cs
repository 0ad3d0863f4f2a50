using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Offline.Backups;
using Netcd.Setup.Nodes;

namespace Netcd.Commands.Nodes;

/// <summary>
/// Steps with the commands of this machine's layout. A command that moves a member's files first stops the member, so
/// that it does no harm if a step is skipped.
/// </summary>
public static class NodeSteps
{
    public static void Show(this ProgramConsole console, IEnumerable<Remedy> steps)
    {
        foreach (var step in steps)
        {
            console.Instruct(step.Text, step.Command is { } command ? [command] : []);
        }
    }

    /// <summary>Returns the steps that start a member which has just been added.</summary>
    public static IEnumerable<Remedy> ToJoin(
        this NodeCommands node, string name, IReadOnlyList<string> peerUrls, string initialCluster)
    {
        var (control, member) = (node.Control, node.Member);
        var set = node.Set(
        [
            ("name", name), ("initial-cluster", initialCluster),
            ("initial-advertise-peer-urls", string.Join(',', peerUrls)), ("initial-cluster-state", "existing"),
        ]);
        var aside = node.MoveAside(name);
        var settings = set is not null ? "Then start it:"
            : member.Layout is NodeLayout.K3s or NodeLayout.Rke2
                ? $"{control.Layout} makes these settings itself, but only if its \"server\" names another server. "
                    + "Otherwise it founds an empty cluster. Check that, and start it:"
            : "Give it these settings, and start it:";
        return
        [
            new(
                $"Under {control.Layout}, run this on the machine of {name}. It stops an earlier member"
                + (set is null ? "" : ", writes the settings")
                + (aside is null ? "." : ", and moves its data to member.old."),
                Chain(node, node.OnlyOn(name, peerUrls[0]), control.Stop, set, aside)),
            .. ToStart(node, settings),
        ];
    }

    /// <summary>Returns the steps after a restore, if it is or may be for this machine's member.</summary>
    public static IEnumerable<Remedy> AfterRestore(this NodeCommands node, RestoreOptions restored, bool isNamed)
    {
        var member = node.Member;
        var log = restored.WalDirectory is { Length: > 0 } own ? Path.GetFullPath(own).TrimEnd('/') : "";
        var isInPlace = node.Uses(restored.DataDirectory);
        if (!isInPlace && restored.Name != member.Name)
        {
            List<string> urls = [.. member.PeerUrls.Select(NodeAccess.TextOf)];
            var alone = CommandText.Alone(new ListedMember("", member.Name, urls, [], false));
            return isNamed || urls.Count == 0
                ? []
                : [new($"To run {member} on this data as a cluster of one, restore again with these flags:", alone)];
        }

        var (from, to) = (
            ShellText.Quote($"{Path.GetFullPath(restored.DataDirectory).TrimEnd('/')}/member"),
            ShellText.Quote(member.DataDirectory));
        Remedy stop = new(
            $"Before {member} starts on this data, stop all other members of the old cluster, each on its machine:",
            Chain(node, node.Control.Stop));
        Remedy place = log != member.WalDirectory || (!isInPlace && log.Length > 0)
            ? new("Stop this one too. Give it the restored --data-dir and --wal-dir, and its user their files.")
            : isInPlace
                ? new("Give the files to the member's user:", Chain(node, node.GiveToOwner()))
                : new(
                    "This stops the member here, moves its data to member.old, and puts the restored data there:",
                    Chain(
                        node, $"test -d {from}", node.Control.Stop, $"mkdir -p {to}", node.MoveAside(member.Name),
                        $"mv -T {from} {to}/member", node.GiveToOwner()));
        return [stop, place, .. ToStart(node, "Then start it:")];
    }

    public static IEnumerable<Remedy> ToStart(this NodeCommands node, string lead) =>
    [
        new(lead, Chain(node, node.Control.Start)),
        new("This shows its log:", Chain(node, node.Control.LastLines)),
    ];

    /// <summary>Returns the text of a refusal with the layout's commands in its indented lines.</summary>
    public static string Fit(this NodeCommands node, string refusal) => string.Join(
        '\n',
        refusal.Split('\n')
            .Select(line => line is [' ', ' ', 'e', ..] ? $"  {node.Control.Fit(line[2..])}" : line)
            .Concat(MemberControl.IsMentioned(refusal)
                ? node.Control.Legend.Select(static step => $"{step.Text}\n  {VisibleText.Of($"{step.Command}")}")
                : []));

    private static string Chain(NodeCommands node, params string?[] commands) =>
        node.Control.Pasted(string.Join(" && ", commands.OfType<string>()));
}
