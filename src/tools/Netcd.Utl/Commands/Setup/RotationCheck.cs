using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Setup;
using Netcd.Setup.Rotating;

namespace Netcd.Utl.Commands.Setup;

/// <summary>Refuses a step of <c>rotate-ca</c> that may cut off a member, and prints the way on.</summary>
/// <param name="invocation">The command.</param>
/// <param name="folder">The folder.</param>
/// <param name="again">The command line that takes this step.</param>
internal sealed class RotationCheck(Invocation invocation, ClusterFolder folder, string again)
{
    public const string SkipCheck = "skip-check";
    public const string SkipMembers = "skip-members";

    private readonly ProgramConsole _console = invocation.Console;

    /// <param name="isAll">Whether all steps are taken at once, as for a cluster to which nothing connects.</param>
    public async Task RunAsync(bool isAll)
    {
        if (invocation.Bool(SkipCheck))
        {
            _console.Say("Not checked: the members. One that this folder lacks will be cut off.");
            return;
        }

        var members = await MemberComparison.RunAsync(folder, invocation.Cancellation);
        if (members.Ahead.Count > 0)
        {
            _console.Instruct(
                $"The certificates of {string.Join(", ", members.Ahead)} are of a CA that another copy of this folder "
                + "has made. Use that copy, and copy no files from this one. If it is lost, replace all files on all "
                + "members and clients at once, which interrupts the service:",
                SetupWork.Certs(folder, $"rotate-ca --all-steps --{SkipCheck}"));
            throw new SetupException($"{folder.Root} is an outdated copy");
        }

        JudgeList(members, isAll);
        if (!isAll)
        {
            var rotation = new CaRotation(folder);
            var joined = folder.Plan.Members.Except(members.Absent);
            JudgePorts(await rotation.CheckAsync(joined, invocation.Cancellation), (int)rotation.Next - 1);
        }
    }

    private void JudgeList(MemberComparison members, bool isAll)
    {
        foreach (var member in members.Foreign)
        {
            _console.Say($"{member} has a certificate of another CA. It may lack the files of the last rotation.");
        }

        foreach (var member in members.Absent)
        {
            _console.Say($"{member} is in this folder, but not in the cluster. Copy its folder again before it joins.");
        }

        if (members.Missing.Count > 0)
        {
            _console.Instruct(
                $"The cluster has {string.Join(" and ", members.Missing)}, which this folder lacks. If you have a "
                + "newer copy of the folder, use that. If a replacement or removal is pending, finish it. Otherwise:",
                [.. members.Missing.SelectMany(Remedy), again]);
            throw new SetupException("new CAs would cut off the members that this folder lacks");
        }

        _console.Say(members.IsKnown
            ? "This folder has all members of the cluster."
            : "Not checked: no member sends the member list. One that this folder lacks will be cut off.");
        if (!members.IsKnown && !isAll)
        {
            _console.Instruct(
                "Run this where the members can be reached. Expired CAs need --all-steps. If you are sure that this "
                + "folder has all members, and that they have its present files:",
                $"{again} --{SkipCheck}");
            throw new SetupException("the folder could not be compared with the cluster");
        }
    }

    private string[] Remedy(JoinedMember missing)
    {
        if (missing.ToPlanned() is not { } member)
        {
            // Without a name, it has never started.
            return missing.Name.Length == 0
                ? [SetupWork.ReadSettings(folder.Root), $"etcdctl member remove {missing.Id:x}"]
                : [$"# No folder can have the name of {missing.Id:x}. Restart that member under another name."];
        }

        var successor = folder.Plan.Members.FirstOrDefault(one => one.Name == member.Name || one.Host == member.Host);
        var replace = successor is null ? "" : $" --replace={successor.Name}";
        return [SetupWork.Certs(folder, $"add-member {ShellText.Quote(member.ToString())} --joined{replace}")];
    }

    private void JudgePorts(IReadOnlyList<PortFinding> findings, int done)
    {
        foreach (var (member, side, state) in findings.Where(static one => one.State != PortState.Ready))
        {
            _console.Say(state switch
            {
                PortState.Unreachable => $"Not checked: the {side} port of {member} does not answer from here.",
                PortState.RefusesNewCa => $"Not ready: the {side} port of {member} does not trust the new CA.",
                _ => $"Not ready: the {side} port of {member} has a certificate of another CA.",
            });
        }

        if (findings.Any(static one => one.State is not (PortState.Ready or PortState.Unreachable)))
        {
            throw new SetupException(
                $"some members do not use the files of step {done}. Copy their folders, and restart members "
                + $"of Go etcd one at a time. --step={done} prints the commands again");
        }

        var silent = findings.GroupBy(static one => one.Member.Name)
            .Where(static ports => ports.All(static one => one.State == PortState.Unreachable))
            .Select(static ports => ports.Key).ToList();
        if (silent.Except(invocation.List(SkipMembers)).Any())
        {
            _console.Instruct(
                $"A member without the files of step {done} is cut off until it gets its folder. To go on anyway:",
                $"{again} --{SkipMembers}={string.Join(',', silent)}");
            throw new SetupException($"{string.Join(", ", silent)} could not be checked");
        }

        if (findings.Count > 0)
        {
            _console.Say(
                $"{findings.Count(static one => one.State == PortState.Ready)} of {findings.Count} ports are ready. "
                + $"Clients cannot be checked: those without the files of step {done} will be locked out.");
        }
    }
}
