using System.Net;
using System.Net.Sockets;
using Netcd.Backup;
using Netcd.Backup.Age;
using Netcd.Backup.Stores;
using Netcd.Base.GoSyntax;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.CommandLine.Start;
using Netcd.Commands.Files;
using Netcd.Ctl.Session;
using Netcd.Live;
using Netcd.Recording;

namespace Netcd.Ctl.Commands.Backups;

/// <summary>Runs a continuous backup.</summary>
internal static class BackupRunCommand
{
    private const string To = "to";
    private const string Once = "once";
    private const string Delay = "max-delay";
    private const string Interval = "snapshot-interval";
    private const string Hashes = "hash-interval";
    private const string Keep = "keep";
    private const string Recipient = "recipient";
    private const string RecipientsFile = "recipients-file";
    private const string Metrics = "listen-metrics-url";

    private const string Description = """
        Stores full snapshots, and every change between them, until it is stopped. "etcdutl restore" then restores any
        moment. It works with every etcd. With authentication, it needs a user with the role root.

        For S3, it reads AWS's usual variables and files, such as AWS_ACCESS_KEY_ID, AWS_REGION and AWS_ENDPOINT_URL.
        A snapshot passes through TMPDIR, which needs room for it twice.
        """;

    private static readonly TimeSpan ShortestDelay = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan HealthyLag = TimeSpan.FromMinutes(1);

    public static Command Create()
    {
        var command = new Command("run --to {directory or URL} [options]", "Backs up a cluster continuously")
        {
            Description = Description,
            Run = RunAsync,
        };
        var flags = command.Flags;
        flags.String(To, "", "Where to write: a directory or s3://BUCKET/PREFIX").IsRequired = true;
        flags.Bool(Once, false, "Bring the backup up to date and exit");
        flags.String(Delay, "5s", "How long a change may take to reach the backup");
        flags.String(Interval, "6h", "Longest time between full snapshots");
        flags.String(Hashes, "10m", "Time between the hashes of the cluster that prove the backup; 0 asks for none");
        flags.String(
            Keep, "",
            "How much history to keep; 0 keeps all. The backup stores this setting, and a new one keeps 7d");
        flags.List(Recipient, [], "Encrypt for this public key of age (age1...)");
        flags.List(RecipientsFile, [], "Encrypt for the public keys in this file, one a line");
        flags.String(Metrics, "", "Serve /metrics and /health at this URL, such as http://127.0.0.1:2382");
        return command;
    }

    private static Task RunAsync(Invocation invocation)
    {
        if (invocation.Arguments.Count > 0 || invocation.Text(To).Length == 0)
        {
            throw Arguments.Bad("backup run takes no arguments: name the directory or URL with --to");
        }

        OpenSsl.Require();
        var options = Options(invocation);
        var metrics = MetricsAddress(invocation.Text(Metrics));
        return CommandSession.RunAsync(invocation, session => RecordAsync(invocation, session, options, metrics));
    }

    private static async Task RecordAsync(
        Invocation invocation, CommandSession session, RecorderOptions options, IPEndPoint? metrics)
    {
        using var signals = new SignalScope(invocation.Cancellation, endsAtSecond: true);
        var report = new RecorderReport(session.Console.WriteErrorLine, TimeProvider.System)
        {
            Progress = () => new ProgressBar(session.Console, TimeProvider.System, TimeSpan.FromSeconds(1)),
        };
        try
        {
            using var store = BackupStores.Open(invocation.Text(To));
            var client = await session.ConnectRecorderAsync();
            await using var listener = metrics is null ? null : new MetricsListener(
                metrics, report.Metrics.Page,
                () => report.Metrics.Trouble(TimeProvider.System.GetUtcNow(), HealthyLag + options.DelayMax));
            EndpointPages Pages(string endpoint) =>
                new(endpoint, client.Options.Tls, session.Console.Environment.GetValueOrDefault);
            await new Recorder(store, client, Pages, options, report, TimeProvider.System).RunAsync(signals.Token);
            var last = report.Metrics.Restorable;
            session.Console.WriteLine(
                $"The backup in {store.Location} reaches revision {last.Revision}, {TimeText.Of(last.Time)}");
        }
        catch (OperationCanceledException) when (signals.IsSignalled)
        {
            // A signal is the usual end of a service.
            if (options.IsOnce)
            {
                throw signals.Interrupted("interrupted; the next run continues");
            }

            report.Info($"Stopped. The backup reaches revision {report.Metrics.Restorable.Revision}");
        }
        catch (Exception problem) when (problem is BackupException or IOException or SocketException)
        {
            throw new ExitException(
                ExitCodes.Error,
                problem is SocketException ? $"listen tcp {metrics}: {problem.Message}" : problem.Message);
        }
    }

    private static RecorderOptions Options(Invocation invocation) => new()
    {
        IsOnce = invocation.Bool(Once),
        DelayMax = Duration(invocation, Delay, ShortestDelay),
        SnapshotInterval = Duration(invocation, Interval, TimeSpan.FromSeconds(1)),
        HashInterval = Duration(invocation, Hashes, TimeSpan.Zero),
        Keep = invocation.Changed(Keep) || invocation.Text(Keep).Length > 0
            ? Duration(invocation, Keep, TimeSpan.Zero)
            : null,
        Recipients = Recipients(invocation),
    };

    private static TimeSpan Duration(Invocation invocation, string flag, TimeSpan least)
    {
        try
        {
            return TimeText.ParseDuration(invocation.Text(flag)) is var length && length >= least
                ? length
                : throw Arguments.Bad($"--{flag} must be at least {GoDuration.Format(least)}");
        }
        catch (FormatException problem)
        {
            throw Arguments.Bad($"cannot read --{flag}={GoText.Quote(invocation.Text(flag))}: {problem.Message}");
        }
    }

    private static List<AgeRecipient> Recipients(Invocation invocation)
    {
        try
        {
            var lines = invocation.List(RecipientsFile).SelectMany(static path =>
                BackupFlags.ReadKeyFile(path).ReplaceLineEndings("\n").Split('\n', StringSplitOptions.TrimEntries));
            List<AgeRecipient> recipients =
            [
                .. lines.Where(static line => line is not ("" or ['#', ..])).Concat(invocation.List(Recipient))
                    .Select(AgeRecipient.Parse),
            ];

            // An empty variable in a script must not turn the encryption off.
            return recipients.Count == 0 && (invocation.Changed(Recipient) || invocation.Changed(RecipientsFile))
                ? throw Arguments.Bad("encryption is asked for, but no recipient is given")
                : recipients;
        }
        catch (BackupException problem)
        {
            throw Arguments.Bad(problem.Message);
        }
    }

    private static IPEndPoint? MetricsAddress(string url)
    {
        var address = url.StartsWith("http://", StringComparison.Ordinal) ? url["http://".Length..].TrimEnd('/') : url;
        address = address.StartsWith(':') ? "0.0.0.0" + address : address.Replace("localhost:", "127.0.0.1:");
        return url.Length == 0 ? null
            : IPEndPoint.TryParse(address, out var parsed) && parsed.Port > 0 ? parsed
            : throw Arguments.Bad($"--{Metrics} needs an IP address and a port, such as http://127.0.0.1:2382");
    }
}
