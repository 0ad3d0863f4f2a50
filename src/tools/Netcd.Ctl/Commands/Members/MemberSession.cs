using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Commands.Files;
using Netcd.Commands.Nodes;
using Netcd.Ctl.Nodes;
using Netcd.Ctl.Session;
using Netcd.Live.Membership;

namespace Netcd.Ctl.Commands.Members;

/// <summary>What the commands share that show a plan, and then wait for the operator to start members.</summary>
internal sealed class MemberSession(Invocation invocation, CommandSession session, MemberChanger changes)
{
    private const string WaitTimeout = "wait-timeout";

    // Timers take at most 24 days.
    private static readonly TimeSpan TimeoutMax = TimeSpan.FromDays(24);

    public CommandSession Session => session;

    public MemberChanger Changes => changes;

    /// <summary>The commands for the members' machines; null if their layout is unknown.</summary>
    public NodeCommands? Node { get; private init; }

    public static void AddFlags(Command command)
    {
        command.Flags.Bool(Consent.Flag, false, "carry out the plan without asking");
        command.Flags.Duration(
            WaitTimeout, TimeSpan.FromHours(1), "time limit for the whole plan, in which you start the members");
    }

    public static NewMember Joiner(string name, string peerUrls) => NewMember.IsName(name)
        ? new NewMember(name, [.. PeerUrlArguments.Read(peerUrls).Select(static url => url.Trim())])
        : throw Arguments.Bad($"\"{VisibleText.Of(name)}\" cannot be a name in --initial-cluster");

    public static Task RunAsync(Invocation invocation, Func<MemberSession, Task> body) =>
        CommandSession.RunAsync(invocation, async session =>
        {
            if (!session.Printer.IsSimple)
            {
                throw new ExitException(ExitCodes.BadFeature, "this command prints only text: leave out --write-out");
            }

            foreach (var flag in new[] { WaitTimeout, GlobalFlags.CommandTimeout })
            {
                if (invocation.Duration(flag) <= TimeSpan.Zero || invocation.Duration(flag) > TimeoutMax)
                {
                    throw Arguments.Bad($"--{flag} must be above 0, and at most 24 days");
                }
            }

            var node = NodeFlag.CommandsOf(invocation);
            using var guide = new ChangeGuide(invocation.Console, node);
            await using var changes = new MemberChanger(
                await session.CheckedOptionsAsync(), session.CommandTimeout, guide)
            {
                ClusterId = session.ClusterId,
            };
            try
            {
                await body(new MemberSession(invocation, session, changes) { Node = node });
            }
            catch (MembershipException problem)
            {
                throw new ExitException(ExitCodes.Error, VisibleText.Of(problem.Message));
            }
            catch (ObjectionException refusal) when (node is not null)
            {
                throw new ObjectionException(
                    refusal.Objection with { Remedies = node.Control.FitAll(refusal.Objection.Remedies) });
            }
        });

    /// <summary>Shows a plan, and carries it out if the operator agrees.</summary>
    /// <param name="plan">The plan.</param>
    /// <param name="begin">Runs before the first change.</param>
    public async Task RunAsync(ChangePlan plan, Action? begin = null)
    {
        if (plan.Steps.Count == 0)
        {
            invocation.Console.Say($"Nothing is left to do. The members are {string.Join(", ", plan.Roll.Members)}.");
            return;
        }

        invocation.Console.ShowPlan(plan.Describe());
        Consent.Require(invocation);
        begin?.Invoke();
        await WaitAsync(cancellation => changes.RunAsync(plan, cancellation));
    }

    /// <summary>Runs work that a signal or the time limit may end at any point.</summary>
    public async Task WaitAsync(Func<CancellationToken, Task> work)
    {
        const string Again = "Run the same command again to continue";
        using var signals = new SignalScope(invocation.Cancellation, endsAtSecond: true);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(signals.Token);
        limit.CancelAfter(invocation.Duration(WaitTimeout));
        try
        {
            await work(limit.Token);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            throw signals.IsSignalled
                ? signals.Interrupted($"interrupted. {Again}")
                : new ExitException(ExitCodes.Error, $"not finished within --{WaitTimeout}. {Again}");
        }
    }
}
