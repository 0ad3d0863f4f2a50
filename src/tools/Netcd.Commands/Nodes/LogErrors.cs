using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Netcd.Doctor.Observed;
using Netcd.Inspect.Values;

namespace Netcd.Commands.Nodes;

/// <summary>
/// Finds the errors in the log of netcd or Go's etcd: in JSON, in the text of etcd 3.4, and in what the runtime and
/// systemd print. Of JSON it keeps only the message and the error, because other fields can have keys and values.
/// </summary>
/// <param name="Ending">The first fatal error of the last run that had one, unless it has served since.</param>
/// <param name="Errors">The last distinct errors since the last start, the oldest first.</param>
/// <param name="End">The time of the last line; null if no line has one.</param>
internal sealed partial record LogErrors(MemberError? Ending, IReadOnlyList<MemberError> Errors, DateTimeOffset? End)
{
    private const int ErrorsMax = 8;
    private const int LengthMax = 400;

    // Go's etcd repeats a failure about a peer every five seconds, and one to join every seven.
    private const double CurrentSeconds = 15;

    // After a pause, an error is counted anew. Otherwise the probes of repeated checks would add up.
    private const double PauseSeconds = 10;

    // The panics of one run follow each other at once, and systemd waits longer than this before the next.
    private const double RunSeconds = 2;

    private const int TimeoutMilliseconds = 10_000;
    private const RegexOptions Options = RegexOptions.ExplicitCapture | RegexOptions.IgnorePatternWhitespace;

    public static LogErrors None { get; } = new(null, [], null);

    /// <summary>Reads lines from several places, each of which is in the order of time.</summary>
    public static LogErrors Of(params IEnumerable<string> logs)
    {
        var lines = logs.SelectMany(LinesOf).OrderBy(static line => line.Time).ToList();
        var errors = new OrderedDictionary<string, MemberError>(StringComparer.Ordinal);
        var (ending, isFirst, isStopping) = ((MemberError?)null, true, false);
        foreach (var line in lines)
        {
            var isUsage = Usage().IsMatch(line.Text);
            if (isUsage || Start().IsMatch(line.Text))
            {
                errors.Clear();
                (isFirst, isStopping) = (true, false);
            }

            if (Success().Match(line.Text) is { Success: true } success)
            {
                (ending, isFirst, isStopping) = (null, true, success.Groups["stop"].Success);
            }
            else if (!isStopping && (isUsage || line.Level is "fatal" or "panic" or "C" || Fatal().IsMatch(line.Text)))
            {
                // A panic often causes a second one.
                var isCause = isFirst || line.Time > ending?.Time?.AddSeconds(RunSeconds);
                (ending, isFirst) = (isCause ? new MemberError(Shown(line.Text), line.Peer, line.Time) : ending, false);
            }
            else if (!isStopping && (line.Level is "error" or "E" || Trouble().IsMatch(line.Text)
                || line is { Level: "warn", HasError: true }))
            {
                // Ports and durations differ from one repetition to the next.
                var key = line.Peer + Numbers().Replace(line.Text, "");
                errors.Remove(key, out var earlier);
                var count = line.Time > earlier?.Time?.AddSeconds(PauseSeconds) ? 0 : earlier?.Count ?? 0;
                errors[key] = new MemberError(line.Text, line.Peer, line.Time, count + 1);
            }
        }

        return new(
            ending,
            [.. errors.Values.TakeLast(ErrorsMax).Select(static one => one with { Text = Shown(one.Text) })],
            lines.Max(static line => line.Time));
    }

    /// <summary>Returns the errors of a running member in the form of the report that Go's etcd lacks.</summary>
    /// <remarks>A rejected connection names no peer, and may be that of a client or of an earlier check.</remarks>
    public MemberReport Report(DateTimeOffset now)
    {
        var current = Errors.Where(one => one.Time >= now.AddSeconds(-CurrentSeconds)).ToList();
        var joining = current.Find(static one => one.Text.Contains("publish ", StringComparison.Ordinal));
        return new(joining is null ? "serving" : "joining", joining is null ? "" : $"it logs \"{joining.Text}\"")
        {
            PeerErrors = current.FindAll(static one => one.Peer.Length > 0),
        };
    }

    // A line without a time, such as that of a panic, has the time of the line before it.
    private static IEnumerable<Line> LinesOf(string log)
    {
        DateTimeOffset? time = null;
        foreach (var line in log.Split('\n').Select(Parse))
        {
            yield return line with { Time = time = line.Time ?? time };
        }
    }

    private static string Shown(string text) =>
        SecretValues.HideIn(Values().Replace(text[..Math.Min(text.Length, 10 * LengthMax)], "***")) is var shown
        && shown.Length > LengthMax ? $"{shown[..(LengthMax - (char.IsLowSurrogate(shown[LengthMax]) ? 1 : 0))]}..."
        : shown;

    private static Line Parse(string line)
    {
        var parts = Parts().Match(line.TrimEnd()).Groups;

        // The time of a container's runtime comes first. Unlike that of etcd 3.4, it has a zone.
        var time = parts["time"].Captures is [var first, ..] ? TimeOf(first.Value) : null;
        var text = parts["text"].Value;
        if (parts["level"].Success || !text.StartsWith('{'))
        {
            var error = parts["error"];
            text += error.Success ? $": {error.Value}" : "";
            return new(parts["level"].Value, text, Peer().Match(text).Groups["id"].Value, time, error.Success);
        }

        try
        {
            using var json = JsonDocument.Parse(text);
            string Field(string name) => json.RootElement.TryGetProperty(name, out var field) ? $"{field}" : "";

            // Go's etcd says this of every failed start.
            string[] words = [Field("msg") is "discovery failed" ? "" : Field("msg"), Field("error")];
            return new(
                Field("level"), string.Join(": ", words.Where(static one => one.Length > 0)), Field("remote-peer-id"),
                TimeOf(Field("ts")) ?? time, words[1].Length > 0);
        }
        catch (Exception problem) when (problem is JsonException or InvalidOperationException)
        {
            // The container's runtime splits long lines.
            return new("", "", "", null, HasError: false);
        }
    }

    private static DateTimeOffset? TimeOf(string text) =>
        DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var time) && time.Year is > 1 and < 9999
            ? time
            : null;

    // The prefix of a container's runtime, and then that of etcd 3.4 or of --log-format=console, without its fields.
    [GeneratedRegex(
        """
        ^((?<time>\d\S+)\ std(err|out)\ [FP]\ )?
        ( (?<time>[\d-]{10}\ [\d:.]+)\ (?<level>[A-Z])\ \|\ \S+:\ (?<text>.*)
        | (?<time>\d\S+)\t(?<level>[a-z]+)\t([^\t]*\t)*?(?<text>[^\t]*)
          (\t\{(.*"error":\ "(?<error>(\\.|[^"\\])*))?.*)?$
        | (?<text>.*) )
        """,
        Options,
        TimeoutMilliseconds)]
    private static partial Regex Parts();

    [GeneratedRegex(@"^(Running:|etcd\ Version:)", Options, TimeoutMilliseconds)]
    private static partial Regex Start();

    [GeneratedRegex(@"^(ready\ to\ serve\ client|(?<stop>received\ (\w+\ )?signal))", Options, TimeoutMilliseconds)]
    private static partial Regex Success();

    // These are the first line of their run.
    [GeneratedRegex(
        """
        ^(flag\ provided\ but|flag\ needs|invalid\ (boolean\ )?value|exec\ \S+:|Unhandled\ exception)
        | ^error\ verifying\ flags
        | ^\S+:\ (Failed\ at\ step|Failed\ to\ (locate|load)|error\ while\ loading)
        """,
        Options,
        TimeoutMilliseconds)]
    private static partial Regex Usage();

    // These end the process, but have no such level. k3s writes the last one.
    [GeneratedRegex(
        """
        ^(panic:|fatal\ error:|failed\ to\ verify\ flags) | been\ permanently\ removed
        | ^\S+:\ .*(OOM\ killer|code=killed,\ status=9) | ^time=\S+\ level=fatal
        """,
        Options,
        TimeoutMilliseconds)]
    private static partial Regex Fatal();

    // These have neither the level nor the field of an error.
    [GeneratedRegex(
        @"ID\ mismatch|flocked\ by|another\ etcd\ process|could\ not\ connect|^rejected\ connection",
        Options,
        TimeoutMilliseconds)]
    private static partial Regex Trouble();

    [GeneratedRegex(@"peer\ (?<id>[0-9a-f]{8,16})\b", Options, TimeoutMilliseconds)]
    private static partial Regex Peer();

    [GeneratedRegex(@"\d+", Options, TimeoutMilliseconds)]
    private static partial Regex Numbers();

    [GeneratedRegex("""(?<=value:\\?").*""", Options, TimeoutMilliseconds)]
    private static partial Regex Values();

    private sealed record Line(string Level, string Text, string Peer, DateTimeOffset? Time, bool HasError);
}
