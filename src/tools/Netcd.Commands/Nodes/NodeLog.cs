using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Netcd.CommandLine;
using Netcd.Setup.Nodes;

namespace Netcd.Commands.Nodes;

/// <summary>Finds the last lines that this machine's member has logged, wherever its layout keeps them.</summary>
internal static class NodeLog
{
    private const string Pods = "/var/log/pods";
    private const int TailBytes = 1 << 20;
    private const int JournalLines = 3000;

    /// <param name="member">The member.</param>
    /// <param name="process">Its process; null if it has none.</param>
    /// <param name="console">Has the variable PATH.</param>
    /// <param name="deadline">Ends journalctl.</param>
    /// <exception cref="NodeException">There are no lines.</exception>
    public static async Task<LogErrors> ReadAsync(
        NodeMember member, int? process, ProgramConsole console, CancellationToken deadline)
    {
        // A wrong flag and a panic go to standard error, also if the member has a file for its log.
        var text = member.Layout is NodeLayout.Kubeadm or NodeLayout.Rke2 ? Tails(OfPod(member, Pods))
            : member.Unit.Length > 0 ? FromJournal(await OfUnitAsync(member.Unit, console, deadline))
            : "";
        var output = process is null ? null : new FileInfo($"/proc/{process}/fd/2").LinkTarget;
        var own = Tails(member.Settings.LogFiles.Take(1));
        text = string.IsNullOrWhiteSpace(text + own) && output is ['/', ..] ? Tails([output]) : text;
        return string.IsNullOrWhiteSpace(text + own)
            ? throw new NodeException("found no lines in the logs of pods, the journal or a file of --log-outputs")
            : LogErrors.Of(own, text);
    }

    /// <summary>Gives the records of the journal the form of a container's lines.</summary>
    /// <remarks>etcd 3.4 leaves the time and the level to the journal.</remarks>
    internal static string FromJournal(string records) => string.Join('\n', records.Split('\n').Select(static line =>
    {
        try
        {
            using var json = JsonDocument.Parse(line);
            string Field(string name) => json.RootElement.GetProperty(name).GetString() ?? "";
            var time = DateTime.UnixEpoch.AddMicroseconds(
                long.Parse(Field("__REALTIME_TIMESTAMP"), CultureInfo.InvariantCulture));
            var level = Field("MESSAGE") is ['{', ..] ? null
                : Field("PRIORITY") switch { "0" or "1" or "2" => "C", "3" => "E", _ => null };
            return $"{time:O} stderr F {(level is null ? "" : $"{time:yyyy-MM-dd HH:mm:ss} {level} | journal: ")}"
                + Field("MESSAGE");
        }
        catch (Exception problem) when (problem is JsonException or KeyNotFoundException or InvalidOperationException
            or FormatException or OverflowException or ArgumentOutOfRangeException)
        {
            return line;
        }
    }));

    /// <summary>Returns the files of the last two containers, because the last one may have only just begun.</summary>
    /// <remarks>A folder is called NAMESPACE_POD-NODE_UID, so that of etcd-events begins like that of etcd.</remarks>
    internal static IEnumerable<string> OfPod(NodeMember member, string pods)
    {
        var named = (Directory.Exists(pods) ? Directory.GetDirectories(pods) : [])
            .Where(one => Path.GetFileName(one).StartsWith($"{member.Pod}-", StringComparison.Ordinal))
            .ToLookup(static one => Path.GetFileName(one).Split('_')[1], StringComparer.Ordinal);
        var own = named.Count == 1 ? named.First() : named[$"{member.Pod.Split('_')[^1]}-{member.Name}"];
        return own.Select(static folder => $"{folder}/etcd").Where(Directory.Exists)
            .SelectMany(static folder => Directory.GetFiles(folder, "*.log"))
            .OrderBy(File.GetLastWriteTimeUtc).TakeLast(2);
    }

    // Opening a pipe or a terminal could wait for good. Those have no length.
    private static string Tails(IEnumerable<string> paths) => string.Concat(paths
        .Select(static path => new FileInfo(path))
        .Select(static file => file.LinkTarget is null ? file : file.ResolveLinkTarget(returnFinalTarget: true))
        .OfType<FileInfo>().Where(static file => file is { Exists: true, Length: > 0 }).Select(static one =>
        {
            using var file = one.Open(FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            var bytes = new byte[Math.Min(file.Length, TailBytes)];
            file.Position = file.Length - bytes.Length;
            var isCut = file.Position > 0;
            var read = bytes.AsSpan(0, file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false));
            return Encoding.UTF8.GetString(isCut ? read[(read.IndexOf((byte)'\n') + 1)..] : read) + "\n";
        }));

    private static async Task<string> OfUnitAsync(string unit, ProgramConsole console, CancellationToken deadline)
    {
        if (console.FindProgram("journalctl") is not { } program)
        {
            return "";
        }

        try
        {
            using var journal = Process.Start(
                new ProcessStartInfo(program, ["-u", unit, "-n", $"{JournalLines}", "-o", "json", "-a", "-q"])
                {
                    UseShellExecute = false,
                    RedirectStandardOutput = true,
                    RedirectStandardError = true,
                })!; // Null only with UseShellExecute.
            await using var end = deadline.Register(journal.Kill);
            var hints = journal.StandardError.ReadToEndAsync(deadline);
            return (await Task.WhenAll(journal.StandardOutput.ReadToEndAsync(deadline), hints))[0];
        }
        catch (Win32Exception problem)
        {
            throw new NodeException($"cannot run journalctl: {problem.Message}");
        }
    }
}
