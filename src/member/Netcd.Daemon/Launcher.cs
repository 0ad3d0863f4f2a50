using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.CommandLine.Start;
using Netcd.Daemon.Discovery;
using Netcd.Daemon.Flags;
using Netcd.Daemon.Logging;
using Netcd.Daemon.Process;
using Netcd.Daemon.Serving;
using Netcd.Native.Processes;
using Netcd.State.Directory.Damage;

namespace Netcd.Daemon;

/// <summary>
/// Runs the server, from the command line to the exit code. The order of checks, the output streams and the exit codes
/// are etcd's (server/etcdmain/etcd.go).
/// </summary>
internal static class Launcher
{
    private const int ExitUsage = 2;
    private const int ExitFailure = 1;

    public static async Task<int> RunAsync(string[] arguments)
    {
        if (arguments is ["gateway" or "grpc-proxy", ..])
        {
            return await ProxyLauncher.RunAsync(arguments);
        }

        var values = new FlagValues();
        IReadOnlyList<string> leftover;
        try
        {
            leftover = ServerArguments.Parse(arguments, values);
        }
        catch (CommandLineException problem) when (problem.IsHelp)
        {
            Console.Error.WriteLine(Usage.Line);
            Console.Out.Write(Usage.Flags());
            return 0;
        }
        catch (CommandLineException problem)
        {
            Console.Error.WriteLine(Usage.Line);
            Console.Error.WriteLine(problem.Message);
            return ExitUsage;
        }

        if (leftover.Count == 0 && values.Bool("version"))
        {
            Console.Out.Write(ProductVersion.Text);
            return 0;
        }

        return await ConfigureAndServeAsync(arguments, leftover, values);
    }

    private static async Task<int> ConfigureAndServeAsync(
        string[] arguments, IReadOnlyList<string> leftover, FlagValues values)
    {
        var notes = new List<StartNote>();
        string? problem;
        try
        {
            problem = leftover.Count > 0
                ? $"{GoText.Quote(leftover[0])} is not a valid flag"
                : Configure(ref values, notes);
        }
        catch (ConfigUrlException refused)
        {
            Console.Error.WriteLine(refused.Message);
            return ExitFailure;
        }

        if (!TryOpenLog(values, ref problem, out var provider))
        {
            return ExitUsage;
        }

        using (provider)
        {
            var logger = provider.CreateLogger("Netcd.Daemon.Main");
            var conflicts = notes.Any(note => note.Level == LogLevel.Critical);
            foreach (var note in notes)
            {
                provider.Write(note.Level, "daemon/main", note.Message, note.Fields, null);
            }

            if (conflicts)
            {
                return ExitFailure;
            }

            provider.Write(
                LogLevel.Information, "daemon/main", "Running: ",
                [new("args", SecretArguments.Hide(arguments).Prepend(Environment.ProcessPath ?? "etcd"))], null);
            if (problem is not null)
            {
                provider.BeginEnd();
                DaemonLog.FailedToVerifyFlags(logger, problem);
                return ExitFailure;
            }

            if (!OpenSsl.IsAvailable)
            {
                DaemonLog.FailedToStart(logger, OpenSsl.IsMissing);
                return ExitFailure;
            }

            return await ServeAsync(new DaemonOptions(values), provider, logger);
        }
    }

    /// <summary>
    /// Applies the configuration file or the environment variables, and validates all flags. Returns null, or the
    /// error.
    /// </summary>
    private static string? Configure(ref FlagValues values, List<StartNote> notes)
    {
        var configFile = values.Text("config-file") is { Length: > 0 } given
            ? given
            : Environment.GetEnvironmentVariable("ETCD_CONFIG_FILE") ?? "";
        try
        {
            if (configFile.Length > 0)
            {
                values = ConfigFile.Read(configFile, notes);
                notes.Add(new StartNote(
                    LogLevel.Information,
                    "loaded server configuration, other configuration command line flags and environment variables "
                    + "will be ignored if provided",
                    [new("path", configFile)]));
            }
            else
            {
                EnvironmentFlags.Apply(Environment.GetEnvironmentVariables(), values, notes);
            }

            Check(values, configFile);
            values.ResolveFiles();
            DefaultHost.Advertise(values, DefaultRoute.FindAddress, notes);
        }
        catch (FlagValueException refused) when (refused is not ConfigUrlException)
        {
            return refused.Message;
        }
        catch (EnvironmentConflictException conflict)
        {
            notes.Add(new StartNote(
                LogLevel.Critical,
                "conflicting environment variable is shadowed by corresponding command-line flag (either unset "
                + "environment variable or disable flag))",
                [new("environment-variable", conflict.Variable)]));
        }

        return null;
    }

    private static void Check(FlagValues values, string configFile)
    {
        try
        {
            ConfigValidator.Check(values, configFile.Length > 0);
        }
        catch (FlagValueException refused) when (configFile.Length > 0)
        {
            throw new FlagValueException($"{configFile}: {refused.Message}");
        }
    }

    // If an output cannot be opened, this is reported like any other configuration error, on standard error.
    private static bool TryOpenLog(FlagValues values, ref string? problem, out ZapLoggerProvider provider)
    {
        var options = new LogOptions(values);
        var known = LogLevels.TryParse(options.Level, out var level);
        if (!known)
        {
            Console.Error.WriteLine($"panic: unrecognized level: {GoText.Quote(options.Level)}");
        }

        LogOutput output;
        try
        {
            output = LogOutput.Open(options.Outputs, options.Rotation, options.IsForConsole);
        }
        catch (FlagValueException closed)
        {
            problem ??= closed.Message;
            output = LogOutput.Open(["default"], rotation: null);
        }

        provider = new ZapLoggerProvider(output, options.IsForConsole, TimeProvider.System)
        {
            Level = known ? level : LogLevel.Information,
        };
        return known;
    }

    private static async Task<int> ServeAsync(DaemonOptions options, ZapLoggerProvider provider, ILogger logger)
    {
        using var uncaught = new UncaughtFailures(provider, failure => FatalExit.Run(provider, failure));
        using var files = OpenFilesMonitor.OfProcess(logger);
        Report(options, logger);
        if (!CanUseData(options, logger))
        {
            return ExitFailure;
        }

        provider.WriteInBackground();
        using var loggers = new LoggerFactory([provider], new LoggerFilterOptions { MinLevel = LogLevel.Trace });
        var stopped = new TaskCompletionSource<PosixSignal?>(TaskCreationOptions.RunContinuationsAsynchronously);
        var starting = new CancellationTokenSource(); // Not disposed: the handler of a signal may still be running.
        using var signals = StopSignal.Divert(signal => Close(signal));

        DaemonMember? host = null;
        try
        {
            // Each round ends when the member goes into quarantine, or leaves it.
            for (var isFirst = true; host is null; isFirst = false)
            {
                host = await ServeUntilReopenAsync(options, loggers, provider, OnRemoved, isFirst, starting.Token);
            }
        }
        catch (OperationCanceledException) when (stopped.Task.IsCompleted)
        {
            // The signal arrived while the member was looking for other members or waiting for a leader.
            return await stopped.Task is { } early ? EndBySignal(early, logger) : 0;
        }
        catch (StartException refused)
        {
            provider.BeginEnd();
            ReportRefusal(options, refused, logger);
            FatalExit.LeaveError(refused);
            return ExitFailure;
        }
        catch (Exception problem) when (problem.GetBaseException() is OutOfMemoryException)
        {
            // The runtime throws the same exception if the system refuses to create a thread. It starts some threads
            // in type initializers, which wrap the exception.
            DaemonLog.FailedToStart(
                logger,
                "the system provides no more memory or threads: raise the limit on address space (ulimit -v, LimitAS), "
                + "threads (ulimit -u, TasksMax) or memory");
            return ExitFailure;
        }

        return await EndAsync(host, await stopped.Task, options, logger);

        // The member logs this itself. The process then ends as after a signal, with a successful exit code.
        void OnRemoved() => Close(null);

        void Close(PosixSignal? signal)
        {
            stopped.TrySetResult(signal);
            starting.Cancel();
        }
    }

    // Returns the member when the process is to stop, or null if it was closed and must be opened again.
    private static async Task<DaemonMember?> ServeUntilReopenAsync(
        DaemonOptions options,
        ILoggerFactory loggers,
        ZapLoggerProvider provider,
        Action removed,
        bool isFirst,
        CancellationToken stopping)
    {
        var reopen = new CancellationTokenSource(); // Not disposed: the member may still be calling it.
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stopping, reopen.Token);
        var owner = new MemberOwner
        {
            Fatal = failure => FatalExit.Run(provider, failure),
            Removed = removed,
            Reopen = () => _ = reopen.CancelAsync(),
            OpenFilesMax = OpenFiles.RaiseLimit(),
            IsReopening = !isFirst,
            Opened = member =>
            {
                QuitSignal.Ask(member.DescribeLoops);
                FatalExit.LeaveErrorIn(options.DataDirectory);
            },

            // Members may have joined since the first round.
            Adjust = member => member with { ForceNewCluster = member.ForceNewCluster && isFirst },
        };
        DaemonMember host;
        try
        {
            host = await DaemonMember.StartAsync(options, loggers, provider, owner, ended.Token);
        }
        catch (OperationCanceledException) when (reopen.IsCancellationRequested && !stopping.IsCancellationRequested)
        {
            return null;
        }

        // Also in quarantine, because systemd would otherwise end a long repair.
        NotifyInitDaemon(provider.CreateLogger("Netcd.Daemon.Main"));
        await Task.Delay(Timeout.Infinite, ended.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        if (stopping.IsCancellationRequested)
        {
            return host;
        }

        await host.DisposeAsync();
        return null;
    }

    private static void NotifyInitDaemon(ILogger logger)
    {
        DaemonLog.NotifyingInitDaemon(logger);
        if (SystemdNotifier.NotifyReady(Environment.GetEnvironmentVariable("NOTIFY_SOCKET")) is { } failed)
        {
            DaemonLog.FailedToNotifyInitDaemon(logger, failed);
        }
        else
        {
            DaemonLog.NotifiedInitDaemon(logger);
        }
    }

    private static bool CanUseData(DaemonOptions options, ILogger logger)
    {
        if (DataDirectoryCheck.Run(options.DataDirectory, logger) is { } unusable)
        {
            DaemonLog.FailedToListDataDirectory(logger, options.DataDirectory, unusable);
            return false;
        }

        if (DataDirectoryCheck.FindObstacle(options.DataDirectory, options.WalDirectory) is { } obstacle)
        {
            DaemonLog.FailedToStart(logger, obstacle);
            return false;
        }

        return true;
    }

    // If there was no signal, the member was removed from its cluster. This is a normal end, too.
    private static async Task<int> EndAsync(
        DaemonMember host, PosixSignal? signal, DaemonOptions options, ILogger logger)
    {
        if (signal is { } received)
        {
            DaemonLog.ReceivedSignal(logger, received == PosixSignal.SIGINT ? "interrupt" : "terminated");
        }

        DaemonLog.ClosingServer(
            logger, options.Name, options.DataDirectory, options.AdvertisePeerUrls, options.AdvertiseClientUrls);
        await host.DisposeAsync();
        DaemonLog.ClosedServer(
            logger, options.Name, options.DataDirectory, options.AdvertisePeerUrls, options.AdvertiseClientUrls);
        if (signal is not { } ended)
        {
            return 0;
        }

        return SignalExit.Reraise(ended);
    }

    private static void ReportRefusal(DaemonOptions options, StartException refused, ILogger logger)
    {
        if (refused.InnerException is DiscoveryException failed && options.Discovery.SrvDomain.Length == 0)
        {
            ReportDiscovery(options, refused, failed, logger);
        }
        else if (refused.IsOfListener)
        {
            DaemonLog.ListenerFailed(logger, refused.Message);
        }
        else if (RepairText.NeedsSalvage(refused))
        {
            var wal = options.WalDirectory is { Length: > 0 } own ? Path.GetFullPath(own) : null;
            var advice = RepairText.SalvageAdvice(Path.GetFullPath(options.DataDirectory), wal);
            DaemonLog.FilesDamaged(logger, refused.Message, advice);
        }
        else
        {
            DaemonLog.DiscoveryFailed(logger, refused.Message);
        }
    }

    private static void ReportDiscovery(
        DaemonOptions options, StartException refused, DiscoveryException failed, ILogger logger)
    {
        var token = options.Discovery.Url;
        switch (failed.Fault)
        {
            case DiscoveryFault.DuplicateId:
                DaemonLog.RegisteredBefore(logger, options.Name, token, failed.Message);
                DaemonLog.NoConfigurationInData(logger, options.DataDirectory);
                DaemonLog.CheckDataDirectory(logger);
                DaemonLog.UseNewTokenAfterFailure(logger);
                break;
            case DiscoveryFault.DuplicateName:
                DaemonLog.NameRegisteredBefore(logger, token, failed.Message);
                DaemonLog.LookAtDiscoveryUrl(logger);
                DaemonLog.TokenNotReusable(logger);
                break;
            default:
                DaemonLog.FailedToBootstrap(logger, token, refused.Message);
                DaemonLog.TokenNotReusable(logger);
                break;
        }
    }

    private static int EndBySignal(PosixSignal signal, ILogger logger)
    {
        DaemonLog.ReceivedSignal(logger, signal == PosixSignal.SIGINT ? "interrupt" : "terminated");
        return SignalExit.Reraise(signal);
    }

    private static void Report(DaemonOptions options, ILogger logger)
    {
        if (!options.HasDataDirectory)
        {
            DaemonLog.DataDirectoryWasEmpty(logger, options.DataDirectory);
        }

        if (options.Discovery.Fallback == "proxy")
        {
            DaemonLog.FlagObsolete(logger, "discovery-fallback", "the member exits if the cluster is full");
        }

        foreach (var name in options.GivenFlags)
        {
            if (FlagTable.Find(name) is { ReplacedBy.Length: > 0 } flag)
            {
                DaemonLog.FlagDeprecated(logger, name, flag.ReplacedBy);
            }
            else if (FlagTable.Find(name) is { Obsolete.Length: > 0 } obsolete)
            {
                DaemonLog.FlagObsolete(logger, name, obsolete.Obsolete);
            }
        }
    }
}
