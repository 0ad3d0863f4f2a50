using Netcd.Base;
using Netcd.CommandLine;
using Netcd.Commands.Output;
using Netcd.Ctl.Commands.Doctor;
using Netcd.Ctl.Session;
using Netcd.Live.Reclaiming;

namespace Netcd.Ctl.Commands.Reclaim;

/// <summary><c>reclaim</c>: leads a cluster out of the NOSPACE alarm, or frees space before it is raised.</summary>
internal sealed class ReclaimCommand(Invocation invocation, Reclaimer reclaimer, Report report)
{
    private const string DefragOnly = "defrag-only";
    private const string Erase = "erase";
    private const string KeepRevisions = "keep-revisions";
    private const string ScanTimeout = "scan-timeout";
    private const string StepTimeout = "step-timeout";

    private const string Description = """
        Says what fills the database, and shows a plan: compact the history, defragment one member at a time with
        the leader last, and disarm the NOSPACE alarm if all files are below 90% of their quota. It finds all members
        itself, skips steps that gain nothing, and never deletes a key. It also works without an alarm.

        --erase also removes all old values, such as secrets from before their encryption, from the files of every
        netcd member. The exit code is 1 if a member still has some.

        Without --yes, it asks at a terminal, and otherwise only shows the plan. Ctrl-C stops after the current step.
        It is always safe to run it again. The exit code is 1 if it refuses, a step fails, or the store stays full.
        """;

    // Timers take at most 24 days.
    private static readonly TimeSpan TimeoutMax = TimeSpan.FromDays(24);

    private readonly Lock _showing = new();

    private ProgramConsole Console => invocation.Console;

    public static Command Create()
    {
        var command = new Command("reclaim [options]", "Frees space in the database, and ends the NOSPACE alarm")
        {
            IsAddition = true,
            Description = Description,
            Arguments = ArgumentRule.None,
            Run = RunAsync,
        };
        var defaults = new ReclaimOptions();
        command.Flags.Bool(Consent.Flag, false, "carry out the plan without asking");
        command.Flags.Bool(DefragOnly, false, "do not compact, so that no history is lost");
        command.Flags.Bool(Erase, false, "remove overwritten and deleted values from the databases and the logs");
        command.Flags.Int64(KeepRevisions, 0, "number of recent revisions that the compaction keeps");
        command.Flags.Duration(
            ScanTimeout, defaults.ScanTimeout, "time for finding out what fills the database; 0 skips that");
        command.Flags.Duration(
            StepTimeout, defaults.StepTimeout, "time limit for the compaction or defragmentation of one member");
        MetricsFlag.AddTo(command.Flags);
        return command;
    }

    private static Task RunAsync(Invocation invocation) => CommandSession.RunAsync(invocation, async session =>
    {
        var report = Report.Create(invocation);
        var options = ReadOptions(invocation, session);
        await using var reclaimer = new Reclaimer(await session.CheckedOptionsAsync(), options);
        await new ReclaimCommand(invocation, reclaimer, report).ReclaimAsync(options);
    });

    private static ReclaimOptions ReadOptions(Invocation invocation, CommandSession session)
    {
        var (scan, step) = (invocation.Duration(ScanTimeout), invocation.Duration(StepTimeout));
        var problem = invocation.Number(KeepRevisions) < 0 ? $"--{KeepRevisions} must be 0 or more"
            : invocation.Bool(DefragOnly) && invocation.Changed(KeepRevisions)
                ? $"--{DefragOnly} keeps all revisions, so it cannot be used with --{KeepRevisions}"
            : invocation.Bool(Erase) && (invocation.Bool(DefragOnly) || invocation.Changed(KeepRevisions))
                ? $"--{Erase} keeps no revisions, so it cannot be used with --{DefragOnly} or --{KeepRevisions}"
            : scan < TimeSpan.Zero || scan > TimeoutMax ? $"--{ScanTimeout} must be from 0 to 24 days"
            : step <= TimeSpan.Zero || step > TimeoutMax ? $"--{StepTimeout} must be above 0, and at most 24 days"
            : session.CommandTimeout <= TimeSpan.Zero || session.CommandTimeout > TimeoutMax
                ? "--command-timeout must be above 0, and at most 24 days"
            : null;
        return problem is not null ? throw Arguments.Bad(problem) : new ReclaimOptions
        {
            Timeout = session.CommandTimeout,
            ScanTimeout = scan,
            StepTimeout = step,
            KeptRevisions = invocation.Number(KeepRevisions),
            OnlyDefragments = invocation.Bool(DefragOnly),
            Erases = invocation.Bool(Erase),
            Metrics = MetricsFlag.Read(invocation),
            Environment = invocation.Console.Environment.GetValueOrDefault,
        };
    }

    // Until the plan runs, a signal ends the process as usual.
    private async Task ReclaimAsync(ReclaimOptions options)
    {
        var plan = await reclaimer.PlanAsync(ShowWaiting, invocation.Cancellation);
        Console.HideProgress();
        if (report.IsText)
        {
            report.Text(PlanText.Of(plan));
            Console.Flush();
        }

        var cluster = plan.Cluster.ClusterId == 0 ? "" : $"{plan.Cluster.ClusterId:x}";
        var advice = new ReclaimAdvice(ConnectionFlags.Read(invocation).For(cluster), plan, Again(options));
        if (plan.HasSteps && !invocation.Bool(Consent.Flag) && !(report.IsText && Consent.Ask(Console)))
        {
            Print(plan, null, advice);
            return;
        }

        using var signals = new SignalScope(invocation.Cancellation, endsAtSecond: true);
        await using var notice = signals.Token.Register(() => Show(
            "Stopping after the current step. A second Ctrl-C ends this command, but not the member's work."));
        var result = await reclaimer.RunAsync(plan, Show, signals.Token);
        await notice.DisposeAsync();
        Print(plan, result, advice);
        if (result.Obstacle is { } obstacle)
        {
            throw obstacle.Kind == ReclaimObstacleKind.Interrupted && signals.IsSignalled
                ? signals.Interrupted()
                : new ExitException(ExitCodes.Error);
        }
    }

    // A repeated command must not lose the history that this one keeps.
    private static string Again(ReclaimOptions options) =>
        options.OnlyDefragments ? $"reclaim --{DefragOnly}"
        : options.KeptRevisions > 0 ? $"reclaim --{KeepRevisions}={options.KeptRevisions}"
        : options.Erases ? $"reclaim --{Erase}"
        : "reclaim";

    private void ShowWaiting(string text)
    {
        if (Console.IsErrorTerminal)
        {
            Console.ShowProgress(VisibleText.Of(text));
        }
    }

    // The handler of a signal calls this too. Standard error never fails, so a closed pipe cannot stop a step.
    private void Show(string text)
    {
        lock (_showing)
        {
            Console.WriteErrorLine(VisibleText.Of(text));
        }
    }

    private void Print(ReclaimPlan plan, ReclaimResult? result, ReclaimAdvice advice)
    {
        var next = advice.For(result);
        if (report.IsText)
        {
            report.Text(ResultText.Of(plan, result, next));
        }
        else
        {
            report.Record(json => ReclaimJson.Write(json, plan, result, next));
        }
    }
}
