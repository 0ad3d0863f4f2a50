using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Setup;
using Netcd.Setup.Plans;
using Netcd.Setup.Rotating;

namespace Netcd.Utl.Commands.Setup;

/// <summary><c>certs rotate-ca</c>: one step of the replacement of both CAs.</summary>
internal static class RotateCaCommand
{
    private const string Step = "step";
    private const string AllSteps = "all-steps";
    private const string SkipCheck = "skip-check";

    private const string Description = """
        Replaces the CAs for clients and for peers while the cluster runs. Each run takes one of three steps, and says
        which files to copy before the next:

          1. Make new CAs, and trust the old and the new ones.
          2. Give all members and clients new keys, with certificates of the new CAs.
          3. Trust only the new CAs, and delete the old ones.

        Before steps 2 and 3 it connects to the members, and refuses if one lacks the files of the step before.
        """;

    internal static Command Create()
    {
        var command = new Command("rotate-ca [options]", "Replaces the CAs in three steps, without downtime")
        {
            Description = Description,
            Arguments = ArgumentRule.None,
            Run = invocation => SetupWork.RunAsync(() => RunAsync(invocation)),
        };
        command.Flags.Int(Step, 0, "The step to take, so that a repeated command goes no further (default: the next)");
        command.Flags.Bool(
            AllSteps, false, "Take all steps at once, for an expired CA. Old and new files refuse each other");
        command.Flags.Bool(SkipCheck, false, "Do not ask the members whether they have the files of the step before");
        SetupWork.AddValidity(command);
        return command;
    }

    private static async Task RunAsync(Invocation invocation)
    {
        var (console, isAll) = (invocation.Console, invocation.Bool(AllSteps));
        if (invocation.Changed(Step) && (isAll || invocation.Number(Step) is < 1 or > 3))
        {
            throw new ExitException(ExitCodes.BadArguments, $"--{Step} must be 1, 2 or 3, and excludes --{AllSteps}");
        }

        using var folder = SetupWork.Open(invocation);
        var rotation = new CaRotation(folder);
        var first = rotation.Next;
        if (invocation.Changed(Step) && (RotationStep)invocation.Number(Step) is var asked && asked != first)
        {
            Repeat(console, folder, asked, first);
            return;
        }

        var last = isAll ? RotationStep.DropOld : first;
        console.Say(
            $"Replacing the CAs in {folder.Root}, for {string.Join(", ", folder.Plan.Members)}: "
            + (isAll ? "all steps." : $"step {(int)first} of 3."));
        console.ShowPlan(Enum.GetValues<RotationStep>().Where(step => step >= first && step <= last).Select(Describe));
        if (isAll)
        {
            console.Say("Members and clients with the old files and those with the new ones will refuse each other.");
        }
        else if (!invocation.Bool(SkipCheck))
        {
            Judge(console, await rotation.CheckAsync(invocation.Cancellation), first);
        }

        Consent.Require(invocation);
        for (var step = first; step <= last; step++)
        {
            rotation.Advance();
        }

        console.Say($"Step {(int)last} of 3 is done.");
        PrintNext(console, folder, last);
    }

    private static string Describe(RotationStep step) => step switch
    {
        RotationStep.TrustBoth => "Make new CAs, and add them to the trusted ones of all members and clients.",
        RotationStep.Reissue => "Give all members and clients new keys, with certificates of the new CAs.",
        _ => "Trust only the new CAs, and delete the old ones with their keys.",
    };

    private static void Repeat(ProgramConsole console, ClusterFolder folder, RotationStep asked, RotationStep next)
    {
        var done = folder.Plan is { Rotation: RotationStep.None, Generation: > 1 } ? RotationStep.DropOld : next - 1;
        if (asked != done)
        {
            throw new SetupException($"the next step is {(int)next}, not {(int)asked}");
        }

        console.Say($"Step {(int)done} of 3 is done already.");
        PrintNext(console, folder, done);
    }

    private static void Judge(ProgramConsole console, IReadOnlyList<PortFinding> findings, RotationStep step)
    {
        foreach (var (member, side, state) in findings.Where(static one => one.State != PortState.Ready))
        {
            console.Say(state switch
            {
                PortState.Unreachable => $"Not checked: the {side} port of {member} does not answer from here.",
                PortState.RefusesNewCa => $"Not ready: the {side} port of {member} does not trust the new CA.",
                _ => $"Not ready: the {side} port of {member} has a certificate of another CA.",
            });
        }

        if (findings.Any(static one => one.State is not (PortState.Ready or PortState.Unreachable)))
        {
            throw new SetupException(
                $"some members do not use the files of step {(int)step - 1}. Copy their folders, and restart members "
                + $"of Go etcd one at a time. --{Step}={(int)step - 1} prints the commands again");
        }

        if (findings.Count > 0)
        {
            console.Say(
                $"{findings.Count(static one => one.State == PortState.Ready)} of {findings.Count} ports are ready. "
                + $"Clients cannot be checked: those without the files of step {(int)step - 1} will be locked out.");
        }
    }

    private static void PrintNext(ProgramConsole console, ClusterFolder folder, RotationStep done)
    {
        SetupWork.PrintCopies(
            console, folder, folder.Plan.Members, folder.Clients,
            done == RotationStep.Reissue
                ? "Members need no restart."
                : "Members of netcd need no restart. Restart those of Go etcd, one at a time.");
        if (done != RotationStep.DropOld)
        {
            console.Instruct(
                "Then take the next step:",
                $"etcdutl certs rotate-ca --{SetupWork.Dir}={ShellText.Quote(folder.Root)} --{Step}={(int)done + 1}");
        }
    }
}
