using Netcd.CommandLine;
using Netcd.Commands.Output;
using Netcd.Ctl.Session;
using Netcd.Doctor;
using Netcd.Live.Observing;

namespace Netcd.Ctl.Commands.Doctor;

/// <summary><c>doctor</c>: says what is wrong with a cluster, and which command comes next.</summary>
internal static class DoctorCommand
{
    // The rest of --command-timeout is for starting and printing.
    private const double TimeoutShare = 0.8;

    private const string Description = """
        Asks all members at once, and ends within --command-timeout. It needs no quorum, and changes no key.
        It prints a verdict, then each finding with its evidence, its consequence and the next command.
        The exit code is 0 if the cluster is healthy, 1 for warnings, and 2 for critical findings.
        """;

    public static Command Create() => new("doctor", "Says what is wrong with the cluster, and what to do next")
    {
        IsAddition = true,
        Description = Description,
        Arguments = ArgumentRule.None,
        Run = RunAsync,
    };

    private static Task RunAsync(Invocation invocation) => CommandSession.RunAsync(invocation, async session =>
    {
        var report = Report.Create(invocation);
        var timeout = session.CommandTimeout * TimeoutShare;
        var options = new ObserverOptions
        {
            Timeout = timeout,
            Sample = timeout / 2,
            Environment = invocation.Console.Environment.GetValueOrDefault,
        };
        var observations = await ClusterObserver.ObserveAsync(
            await session.CheckedOptionsAsync(), options, invocation.Cancellation);
        DiagnosisOutput.Print(report, ClusterDoctor.Judge(observations, ConnectionFlags.Read(invocation)));
    });
}
