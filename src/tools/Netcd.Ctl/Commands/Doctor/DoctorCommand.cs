using Netcd.CommandLine;
using Netcd.CommandLine.Start;
using Netcd.Commands.Nodes;
using Netcd.Commands.Output;
using Netcd.Ctl.Nodes;
using Netcd.Ctl.Session;
using Netcd.Doctor;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Live.Observing;
using Netcd.Recording.Observing;
using Netcd.Setup.Nodes;

namespace Netcd.Ctl.Commands.Doctor;

/// <summary><c>doctor</c>: says what is wrong with a cluster, and which command comes next.</summary>
internal static class DoctorCommand
{
    private const string BackupFlag = "backup";
    private const string HashesFlag = "hashes";
    private const string SampleFlag = "sample";
    private const string SaveFlag = "save";
    private const string FromFlag = "from";

    // The rest of --command-timeout is for starting and printing.
    private const double TimeoutShare = 0.8;

    private const string Description = """
        Asks all members at once, and ends within --command-timeout. It needs no quorum, and changes no key.
        With --node it also examines that member's process, ports, disk and log, and its files if it is stopped.
        It prints a verdict, then each finding with its evidence, its consequence and the next command.
        The exit code is 0 if the cluster is healthy, 1 for warnings, 2 for critical findings, and higher if the
        command itself fails.
        """;

    private static readonly TimeSpan UsualSample = new ObserverOptions().Sample;
    private static readonly TimeSpan DurationMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan DurationMax = TimeSpan.FromHours(1);

    public static Command Create()
    {
        var command = new Command("doctor", "Says what is wrong with the cluster, and what to do next")
        {
            IsAddition = true,
            Description = Description,
            UsageExitCode = ExitCodes.BadArguments,
            Run = RunAsync,
        };
        command.Flags.String(
            BackupFlag, "", "Also check the age of this backup: a directory, a snapshot or s3://BUCKET/PREFIX");
        command.Flags.Bool(HashesFlag, false, "Compare the hashes of a large store too, which pauses Go's etcd");
        command.Flags.Duration(SampleFlag, UsualSample, "How long to watch the members. More extends the deadline");
        command.Flags.String(SaveFlag, "", "Write the observations to this file, without values or credentials");
        command.Flags.String(FromFlag, "", "Judge the observations in this file instead of a cluster");
        AcceptFlag.AddTo(command.Flags);
        MetricsFlag.AddTo(command.Flags);
        return command;
    }

    private static async Task RunAsync(Invocation invocation)
    {
        if (invocation.Arguments.Count > 0)
        {
            throw Arguments.Bad("doctor takes no arguments: name the members with --endpoints");
        }

        if (Array.Find(
            [BackupFlag, SaveFlag, FromFlag], flag => invocation.Changed(flag) && invocation.Text(flag) == "")
            is { } empty)
        {
            throw Arguments.Bad($"empty string is passed to --{empty} option");
        }

        await (invocation.Changed(FromFlag) ? JudgeFileAsync(invocation) : JudgeClusterAsync(invocation));
    }

    private static async Task JudgeFileAsync(Invocation invocation)
    {
        string[] forClusters = [BackupFlag, HashesFlag, SampleFlag, SaveFlag, MetricsFlag.Name];
        if (Array.Find(forClusters, invocation.Changed) is { } flag)
        {
            throw Arguments.Bad($"--{flag} needs a cluster, so it cannot be used with --{FromFlag}");
        }

        var report = await DiagnosisOutput.PrepareAsync(ExitCodes.BadArguments, () =>
        {
            InheritedFlags.Apply(invocation);
            return Task.FromResult(Report.Create(invocation));
        });
        var observations = await SavedObservations.ReadAsync(invocation.Text(FromFlag), invocation.Console);
        var commands = ConnectionFlags.Read(invocation) with { Flags = [], Endpoints = null, Control = null };
        var diagnosis = ClusterDoctor.Judge(observations, commands, AcceptFlag.Read(invocation));
        DiagnosisOutput.Print(
            report, diagnosis with { Facts = [$"Observed at {Phrases.Time(observations.Time)}.", .. diagnosis.Facts] });
    }

    private static async Task JudgeClusterAsync(Invocation invocation)
    {
        var client = await DiagnosisOutput.PrepareAsync(ExitCodes.BadArguments, async () =>
        {
            await using var session = await CommandSession.OpenAsync(invocation);
            return await session.CheckedOptionsAsync();
        });
        var (report, options) = (Report.Create(invocation), OptionsOf(invocation));
        var accepted = AcceptFlag.Read(invocation);
        var backup = ObserveBackupAsync(invocation, options.Timeout);
        var member = NodeFlag.MemberOf(invocation) is { } own
            && client.Endpoints.Any(one => own.MayServe(one, onAnyHost: true)) ? own : null;
        var node = member is null ? null : NodeObserver.ObserveAsync(member, invocation.Console, options.Timeout);
        options = options with { PeerUrls = [.. member?.PeerUrls.Select(NodeAccess.TextOf) ?? []] };
        var observations = await WithProgressAsync(
            invocation.Console, options, ClusterObserver.ObserveAsync(client, options, invocation.Cancellation));
        observations.Backup = await backup;
        observations.Node = node is null ? null : await node;

        // The verdict is printed even if the file cannot be written.
        var problem = invocation.Changed(SaveFlag)
            ? SavedObservations.TryWrite(invocation.Text(SaveFlag), observations)
            : null;
        try
        {
            DiagnosisOutput.Print(
                report, ClusterDoctor.Judge(observations, ConnectionFlags.Read(invocation), accepted));
        }
        catch (ExitException) when (problem is not null)
        {
            // The failure to save decides the exit code.
        }

        if (problem is not null)
        {
            throw new ExitException(ExitCodes.Io, problem);
        }
    }

    private static ObserverOptions OptionsOf(Invocation invocation)
    {
        TimeSpan Read(string flag) => invocation.Duration(flag) is var span && span >= DurationMin
            && span <= DurationMax
            ? span
            : throw Arguments.Bad($"doctor needs a --{flag} between 1s and 1h");
        var (timeout, sample) = (Read(GlobalFlags.CommandTimeout) * TimeoutShare, Read(SampleFlag));
        var usual = TimeSpan.FromTicks(Math.Min(UsualSample.Ticks, timeout.Ticks / 2));
        sample = invocation.Changed(SampleFlag) ? sample : usual;
        return new ObserverOptions
        {
            Sample = sample,
            Timeout = sample > usual ? timeout + sample - usual : timeout,
            HashesLargeStores = invocation.Bool(HashesFlag),
            Metrics = MetricsFlag.Read(invocation),
            Environment = invocation.Console.Environment.GetValueOrDefault,
        };
    }

    private static async Task<BackupObservation?> ObserveBackupAsync(Invocation invocation, TimeSpan timeout)
    {
        if (!invocation.Changed(BackupFlag))
        {
            return null;
        }

        OpenSsl.Require();
        using var deadline = new CancellationTokenSource(timeout);
        return await BackupObserver.ObserveAsync(invocation.Text(BackupFlag), deadline.Token);
    }

    private static async Task<Observations> WithProgressAsync(
        ProgramConsole console, ObserverOptions options, Task<Observations> work)
    {
        for (var seconds = 0; console.IsErrorTerminal && !work.IsCompleted; seconds++)
        {
            console.ShowProgress($"Watching the members: {seconds} of at most {options.Timeout.TotalSeconds:0} s");
            await ((Task)work).WaitAsync(TimeSpan.FromSeconds(1))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        console.HideProgress();
        return await work;
    }
}
