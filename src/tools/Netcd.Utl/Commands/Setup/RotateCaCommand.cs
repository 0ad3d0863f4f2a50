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

    private const string Description = """
        Replaces the CAs for clients and for peers while the cluster runs. Each run takes one of three steps, and says
        which files to copy before the next:

          1. Make new CAs, and trust the old and the new ones.
          2. Give all members and clients new keys, with certificates of the new CAs.
          3. Trust only the new CAs, and delete the old ones.

        Before each step it connects to the members. It refuses if the folder lacks one of them, if one lacks the files
        of the step before, or if it cannot tell.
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
        command.Flags.Bool(RotationCheck.SkipCheck, false, "Do not compare the folder with the running members");
        command.Flags.List(RotationCheck.SkipMembers, [], "Go on even if the members with these names do not answer");
        SetupWork.AddOtherValidity(command);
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
            Repeat(invocation, folder, asked, first);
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

        // Of an interrupted last step, only the deletion of the old CAs is left.
        if (folder.Plan.Rotation != RotationStep.DropOld)
        {
            var again = Line(invocation, folder, isAll ? AllSteps : $"{Step}={(int)first}")
                + (invocation.Bool(Consent.Flag) ? $" --{Consent.Flag}" : "");
            await new RotationCheck(invocation, folder, again).RunAsync(isAll);
        }

        Consent.Require(invocation);
        for (var step = first; step <= last; step++)
        {
            rotation.Advance();
        }

        console.Say($"Step {(int)last} of 3 is done.");
        PrintNext(invocation, folder, last);
    }

    private static string Describe(RotationStep step) => step switch
    {
        RotationStep.TrustBoth => "Make new CAs, and add them to the trusted ones of all members and clients.",
        RotationStep.Reissue => "Give all members and clients new keys, with certificates of the new CAs.",
        _ => "Trust only the new CAs, and delete the old ones with their keys.",
    };

    private static void Repeat(Invocation invocation, ClusterFolder folder, RotationStep asked, RotationStep next)
    {
        var done = folder.Plan is { Rotation: RotationStep.None, Generation: > 1 } ? RotationStep.DropOld : next - 1;
        if (asked != done)
        {
            throw new SetupException($"the next step is {(int)next}, not {(int)asked}");
        }

        invocation.Console.Say($"Step {(int)done} of 3 is done already.");
        PrintNext(invocation, folder, done);
    }

    // Only the second step issues certificates, so --days is passed on.
    private static string Line(Invocation invocation, ClusterFolder folder, string flag) =>
        $"{SetupWork.Certs(folder, "rotate-ca")} --{flag}"
        + (invocation.Changed(SetupWork.Days) ? $" --{SetupWork.Days}={folder.Validity.Days}" : "");

    private static void PrintNext(Invocation invocation, ClusterFolder folder, RotationStep done)
    {
        SetupWork.PrintCopies(
            invocation.Console, folder, folder.Plan.Members, folder.Clients,
            done == RotationStep.Reissue
                ? "Members need no restart."
                : "Members of netcd need no restart. Restart those of Go etcd, one at a time.");
        if (done != RotationStep.DropOld)
        {
            invocation.Console.Instruct(
                "Then take the next step:", Line(invocation, folder, $"{Step}={(int)done + 1}"));
        }
    }
}
