using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Commands.Nodes;
using Netcd.Doctor.Results;
using Netcd.Setup.Nodes;

namespace Netcd.Utl.Commands.Nodes;

/// <summary><c>node</c>: stops and starts a member of this machine, and exchanges its data.</summary>
internal static class NodeCommand
{
    private const string DryRun = "dry-run";
    private const string WaitTimeout = "wait-timeout";
    private const string DataDir = "data-dir";
    private const string WalDir = "wal-dir";

    private const string Common = """


        It works under kubeadm, Kubespray, k3s, RKE2 and systemd, and refuses a layout that it does not recognize. It
        deletes no file. After an interruption, run it again.
        """;

    // Timers take at most 24 days.
    private static readonly TimeSpan TimeoutMax = TimeSpan.FromDays(24);

    internal static Command Create() =>
        new Command("node <subcommand>", "Stops, starts and prepares a member of this machine") { IsAddition = true }
            .Add(
                Create(
                    "stop", "Stops the member, and its automatic restarts", "It returns when the member has ended.",
                    static (invocation, runner) => new MemberSwitch(NodeTarget.Select(invocation), runner).Stop()),
                Create(
                    "start", "Starts the member",
                    "It does not wait for the member, and refuses one that could found an empty cluster.",
                    static (invocation, runner) => new MemberSwitch(NodeTarget.Select(invocation), runner).Start()),
                JoinPlan.AddFlags(Create(
                    "join", "Makes room for a member that was just added",
                    "It stops the earlier member, writes the new settings if it can, and moves the data to member.old.",
                    JoinPlan.Of)),
                PlacementPlan.AddFlags(Create(
                    "restore", "Runs the member on the result of a restore",
                    "It stops the member, moves its data to member.old, puts the restored data there, and starts it.",
                    PlacementPlan.Of)),
                Check());

    private static Command Create(
        string name, string summary, string description, Func<Invocation, SystemRunner, NodePlan> plan)
    {
        var command = new Command($"{name} [options]", summary)
        {
            Description = description + Common,
            Arguments = ArgumentRule.None,
            Run = invocation => RunAsync(invocation, plan),
        };
        NodeTarget.AddFlags(command.Flags);
        command.Flags.Bool(DryRun, false, "Only show the plan");
        command.Flags.Duration(WaitTimeout, TimeSpan.FromMinutes(5), "The time limit of each step");
        return command;
    }

    private static Command Check()
    {
        var command = new Command("check --data-dir {dir} [options]", "Fails unless the files are the expected ones")
        {
            Description = "It also fails while a member uses them. Advice puts it before commands that change a file.",
            Arguments = ArgumentRule.None,
            Run = static invocation =>
            {
                var (data, log) = (invocation.Text(DataDir), invocation.Text(WalDir));
                ExpectFlags.Require(invocation, data, log);
                return MemberFiles.IsInUse(Path.GetFullPath(data), log is "" ? "" : Path.GetFullPath(log))
                    ? throw Failure($"{data} is in use: stop its member first")
                    : Task.CompletedTask;
            },
        };
        command.Flags.String(DataDir, "", "The data directory of the member").IsRequired = true;
        command.Flags.String(WalDir, "", "The member's --wal-dir, if it has one");
        ExpectFlags.AddTo(command.Flags);
        return command;
    }

    private static async Task RunAsync(Invocation invocation, Func<Invocation, SystemRunner, NodePlan> make)
    {
        var (console, limit) = (invocation.Console, invocation.Duration(WaitTimeout));
        if (limit <= TimeSpan.Zero || limit > TimeoutMax)
        {
            throw new ExitException(ExitCodes.BadArguments, $"--{WaitTimeout} must be above 0, and at most 24 days");
        }

        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess)
        {
            throw new ExitException(ExitCodes.Io, "only root can see whose process and files these are. Use sudo");
        }

        try
        {
            var plan = make(invocation, new SystemRunner(console));
            if (plan.Steps.Count > 0)
            {
                console.ShowPlan(plan.Steps.Select(static one => one.Text));
            }

            if (invocation.Bool(DryRun) && plan.Steps.Count > 0)
            {
                console.Say("Nothing was changed.");
                return;
            }

            using var turn = plan.MovesData ? MemberFiles.TakeTurn() : null;
            await RunAsync(invocation, plan.Steps, limit);
            console.Say(plan.Result);
        }
        catch (Exception problem) when (problem is NodeException or IOException or UnauthorizedAccessException)
        {
            throw Failure(problem.Message);
        }
    }

    private static async Task RunAsync(Invocation invocation, IReadOnlyList<NodeStep> steps, TimeSpan limit)
    {
        const string Again = "Run the same command again to continue";
        using var signals = new SignalScope(invocation.Cancellation, endsAtSecond: true);
        foreach (var (index, step) in steps.Index())
        {
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(signals.Token);
            deadline.CancelAfter(limit);
            try
            {
                signals.Token.ThrowIfCancellationRequested();
                await step.RunAsync(deadline.Token);
                invocation.Console.Say($"Step {index + 1} is done.");
            }
            catch (OperationCanceledException) when (deadline.IsCancellationRequested)
            {
                throw signals.IsSignalled
                    ? signals.Interrupted($"interrupted. {Again}")
                    : Failure($"step {index + 1} has not ended within {Phrases.Duration(limit.TotalSeconds)}. {Again}");
            }
        }
    }

    private static ExitException Failure(string text) => new(ExitCodes.Error, VisibleText.Of(text));
}
