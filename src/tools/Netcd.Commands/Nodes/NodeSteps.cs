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
        this NodeCommands node, ulong id, string name, IReadOnlyList<string> peerUrls, string initialCluster)
    {
        var (control, member) = (node.Control, node.Member);
        var byHand = member.Layout is NodeLayout.K3s or NodeLayout.Rke2
            ? $"{control.Layout} makes these settings itself, but only if its \"server\" names another server. "
                + "Otherwise it founds an empty cluster. Check that, and start it:"
            : "Give it these settings, and start it:";
        var (isHere, joins) = (node.OnlyOn(name, peerUrls[0]), node.OnlyAsJoiner(name));
        if (isHere is null || node.MoveAside(name) is not { } aside || node.LacksLogOf(id, name) is not { } isOld)
        {
            return
            [
                new(
                    $"Under {control.Layout}, this stops an earlier {name} on its machine:",
                    Chain(node, isHere, control.Stop)),
                .. ToStart(node, $"Move its data aside. {byHand}", joins),
            ];
        }

        // It must not leave a voter without the writes that it has acknowledged. The member may have joined by itself
        // meanwhile, or the command may be pasted again after a later replacement.
        var mark = $"/var/lib/etcd-joined-{id:x}";
        var isFirst = NodeCommands.Require(
            $"test ! -e {mark} && {isOld}", $"This has been done. Do not empty {name} again.");
        var set = node.Set(
        [
            ("name", name), ("initial-cluster", initialCluster),
            ("initial-advertise-peer-urls", string.Join(',', peerUrls)), ("initial-cluster-state", "existing"),
        ]);
        return
        [
            new(
                $"Under {control.Layout}, run this on the machine of {name}, if an earlier member is set up there. It "
                + $"stops that{(set is null ? "" : ", writes the settings")}, and moves its data to {OldNames(node)}.",
                Chain(node, isHere, isFirst, control.Stop, set, aside, $"touch {mark}")),
            .. ToStart(node, set is null ? byHand : "Then start it:", joins),
        ];
    }

    /// <summary>Returns the steps after a restore, if it is or may be for this machine's member.</summary>
    public static IEnumerable<Remedy> AfterRestore(this NodeCommands node, RestoreOptions restored, bool isNamed)
    {
        var member = node.Member;
        var log = restored.WalDirectory is { Length: > 0 } own ? Path.GetFullPath(own).TrimEnd('/') : "";
        var isInPlace = node.Uses(restored.DataDirectory);
        var root = Path.GetFullPath(restored.DataDirectory).TrimEnd('/');
        if (member.DataDirectory.StartsWith($"{root}/", StringComparison.Ordinal)
            || (!isInPlace && isNamed && restored.Name != member.Name))
        {
            return [];
        }

        // With other peer URLs than its own, the member could be reached by no other.
        List<string> urls = [.. member.PeerUrls.Select(NodeAccess.TextOf)];
        if ((!isInPlace && !isNamed) || urls.Except(restored.InitialAdvertisePeerUrls.Split(',')).Any())
        {
            var alone = CommandText.Alone(new ListedMember("", member.Name, urls, [], false));
            return urls.Count == 0
                ? []
                : [new($"To run {member} on this data as a cluster of one, restore again with these flags:", alone)];
        }

        var (from, to) = (ShellText.Quote($"{root}/member"), ShellText.Quote(member.DataDirectory));
        Remedy stop = new(
            $"Before {member} starts on this data, stop all other members of the old cluster, each on its machine:",
            Chain(node, node.Control.Stop));
        if (log != member.WalDirectory || (!isInPlace && log.Length > 0))
        {
            const string Own = "Stop this one too, and give it the restored --data-dir and --wal-dir.";
            return [stop, .. ToStart(node, $"{Own} Its user must own them. Then start it:")];
        }

        // A link or a mount may give the member's directory a second name. Another disk may fill up during the move.
        var swap = string.Join(
            " && ", node.Control.Stop, $"mkdir -p {to}", $"mv -T {from} {to}/member.new", node.MoveAside(member.Name),
            $"mv -T {to}/member.new {to}/member");
        Remedy place = isInPlace
            ? new("Give the files to the member's user:", Chain(node, node.GiveToOwner()))
            : new(
                "This stops the member here, moves its data to member.old, and puts the restored data there:",
                Chain(
                    node, NodeCommands.Require($"test -d {from}", "The restored data has been moved already."),
                    $"if ! test {from} -ef {to}/member; then {swap}; fi", node.GiveToOwner()));
        var isPlaced = NodeCommands.Require(
            $"test -d {to}/member -a ! -e {to}/member.new && test ! -e {from} -o {from} -ef {to}/member",
            "The restored data is not in place.");
        return [stop, place, .. ToStart(node, "Then start it:", isPlaced)];
    }

    /// <param name="node">The machine.</param>
    /// <param name="lead">The sentence before the start.</param>
    /// <param name="condition">A command that must succeed first.</param>
    public static IEnumerable<Remedy> ToStart(this NodeCommands node, string lead, string? condition = null) =>
    [
        new(lead, Chain(node, condition, node.Control.Start)),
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

    private static string OldNames(NodeCommands node) =>
        node.Member.WalDirectory is { Length: > 0 } log ? $"member.old and {Path.GetFileName(log)}.old" : "member.old";

    private static string Chain(NodeCommands node, params string?[] commands) =>
        node.Control.Pasted(string.Join(" && ", commands.OfType<string>()));
}
