using System.Globalization;
using System.Text;
using Netcd.Backup;
using Netcd.Backup.Age;
using Netcd.Backup.Replay;
using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.CommandLine;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Start;
using Netcd.Disk;

namespace Netcd.Commands.Files;

/// <summary>The flags that open a continuous backup and select a moment in it.</summary>
public static class BackupFlags
{
    public const string Revision = "to-revision";
    public const string Time = "to-time";
    public const string Timeline = "timeline";

    private const string Cluster = "cluster-id";
    private const string Identity = "identity";
    private const int KeyFileBytesMax = 1 << 20;

    public static void AddIdentity(FlagSet flags) =>
        flags.List(Identity, [], "File with the secret key of an encrypted backup, as age-keygen writes it");

    public static void AddMoment(FlagSet flags)
    {
        flags.Int64(Revision, 0, "Revision to take from a continuous backup (default: the newest)");
        flags.String(Time, "", "Time to take from a continuous backup, such as \"2026-12-26 14:05\" or \"10m ago\"");
        flags.Int64(Timeline, 0, "Timeline of a continuous backup, if several have the revision");
        flags.String(Cluster, "", "Cluster in a continuous backup, if it has several: its ID in hex");
    }

    /// <summary>The first flag of <see cref="AddMoment"/> that is set; null if none is.</summary>
    public static string? MomentFlag(Invocation invocation) =>
        Array.Find([Revision, Time, Timeline, Cluster], invocation.Changed);

    /// <summary>Reads the moment from the flags, and prints how it has read a time.</summary>
    public static PointRequest Request(Invocation invocation, TimeProvider clock)
    {
        if (invocation.Changed(Revision) && invocation.Changed(Time))
        {
            throw new ExitException(ExitCodes.BadArguments, $"give either --{Revision} or --{Time}");
        }

        return new PointRequest(
            Positive(invocation, Revision, long.MaxValue),
            invocation.Changed(Time) ? ReadTime(invocation, clock) : null,
            (int?)Positive(invocation, Timeline, int.MaxValue),
            invocation.Changed(Cluster) ? ReadCluster(invocation.Text(Cluster)) : null);
    }

    /// <exception cref="BackupException">There is no backup, or a key file is not valid.</exception>
    /// <exception cref="IOException">The store failed.</exception>
    public static Task<BackupArchive> OpenAsync(Invocation invocation, string location, CancellationToken cancellation)
    {
        OpenSsl.Require();
        return BackupArchive.OpenAsync(location, Identities(invocation), cancellation);
    }

    /// <summary>Returns the keys in the files of <c>--identity</c>.</summary>
    /// <exception cref="BackupException">A file cannot be read, or is not valid.</exception>
    public static IReadOnlyList<AgeIdentity> Identities(Invocation invocation) =>
        invocation.Flags.Find(Identity) is null ? [] :
        [
            .. invocation.List(Identity).SelectMany(static path =>
                path.StartsWith("AGE-SECRET-KEY-", StringComparison.OrdinalIgnoreCase)
                    ? throw new BackupException($"--{Identity} takes the name of a file, not the key itself")
                    : AgeIdentity.ParseFile(path, ReadKeyFile(path))),
        ];

    /// <summary>Reads a file of keys, which may be a pipe.</summary>
    /// <exception cref="BackupException">The file cannot be read.</exception>
    public static string ReadKeyFile(string path)
    {
        try
        {
            using var file = File.OpenRead(SystemPath.Of(path));
            var content = new byte[KeyFileBytesMax];
            var length = file.ReadAtLeast(content, content.Length, throwOnEndOfStream: false);
            return length < content.Length
                ? SavedText.Decode(content.AsSpan(0, length), Encoding.UTF8)
                : throw new BackupException($"{path} is too long for a file of keys");
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new BackupException(FileErrors.Text("open", path, problem), problem);
        }
    }

    /// <summary>Finds the moment, and prints a warning if it may not be the one that was meant.</summary>
    /// <exception cref="BackupException">The backup does not cover it.</exception>
    public static async Task<RestorePoint> FindAsync(
        Invocation invocation, BackupArchive archive, PointRequest request, CancellationToken cancellation)
    {
        var point = await new PointFinder(archive).FindAsync(request, cancellation);
        if (request.Time is not null)
        {
            invocation.Console.WriteErrorLine(
                string.Create(CultureInfo.InvariantCulture, $"The latest revision at that time was {point.Revision}"));
        }

        if (point.Warning is { } warning)
        {
            invocation.Console.WriteErrorLine($"Warning: {warning}");
        }

        return point;
    }

    private static long? Positive(Invocation invocation, string flag, long highest) =>
        !invocation.Changed(flag) ? null
        : invocation.Number(flag) is > 0 and var number && number <= highest ? number
        : throw new ExitException(ExitCodes.BadArguments, $"--{flag} must be from 1 to {highest}");

    private static string ReadCluster(string text) =>
        ulong.TryParse(text, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var id)
            ? id.ToString("x", CultureInfo.InvariantCulture)
            : throw new ExitException(
                ExitCodes.BadArguments, $"--{Cluster} takes an ID in hex, as \"etcdctl backup list\" shows it");

    private static DateTimeOffset ReadTime(Invocation invocation, TimeProvider clock)
    {
        var text = invocation.Text(Time);
        try
        {
            var time = TimeText.Parse(text, clock);
            invocation.Console.WriteErrorLine($"--{Time}={GoText.Quote(text)} is read as {TimeText.WithZone(time)}");
            return time;
        }
        catch (FormatException problem)
        {
            throw new ExitException(
                ExitCodes.BadArguments, $"cannot read --{Time}={GoText.Quote(text)}: {problem.Message}");
        }
    }
}
