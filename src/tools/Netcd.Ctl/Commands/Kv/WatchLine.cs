using Netcd.Client;
using Netcd.CommandLine.Flags;
using Netcd.Ctl.Session;

namespace Netcd.Ctl.Commands.Kv;

/// <summary>The keys to watch, and the command to run for each event.</summary>
/// <param name="Key">The key, or the first key of a range.</param>
/// <param name="Options">The range end and the other options of the watch.</param>
/// <param name="Program">The command with its arguments; empty if there is none.</param>
internal sealed record WatchLine(EtcdBytes Key, WatchOptions Options, IReadOnlyList<string> Program)
{
    private const string BadNumber = "bad number of arguments";

    /// <summary>Parses the arguments of the command, or those of a line in interactive mode.</summary>
    /// <param name="arguments">Arguments without flags and without <c>--</c>.</param>
    /// <param name="beforeDashes">Number of arguments before <c>--</c>; -1 if there is no <c>--</c>.</param>
    /// <param name="flags">The parsed flags.</param>
    /// <param name="key">The key from the environment; empty if there is none.</param>
    /// <param name="end">The range end from the environment.</param>
    /// <param name="isInteractive">Whether this is a line in interactive mode. Some errors only reject it.</param>
    public static WatchLine Parse(
        IReadOnlyList<string> arguments, int beforeDashes, FlagSet flags, string key, string end, bool isInteractive)
    {
        var hasDashes = beforeDashes >= 0;
        if (hasDashes && beforeDashes == arguments.Count)
        {
            throw Arguments.Bad($"{BadNumber} (found separator --, but no commands)");
        }

        List<string> watched = [.. hasDashes ? arguments.Take(beforeDashes) : arguments];
        if (watched.Count > 0 && key.Length > 0)
        {
            throw Arguments.Bad($"{BadNumber} (found conflicting environment key)");
        }

        if (key.Length > 0)
        {
            watched.Add(key);
            if (end.Length > 0)
            {
                watched.Add(end);
            }
        }

        if (watched.Count == 0)
        {
            throw Refused(BadNumber, isInteractive && hasDashes);
        }

        var isPrefix = ((BoolValue)flags["prefix"].Value).Value;
        if (watched.Count == 2 && isPrefix)
        {
            throw Refused("`range_end` and `--prefix` are mutually exclusive", isInteractive);
        }

        return new WatchLine(
            Arguments.Key(watched[0]),
            new WatchOptions
            {
                IsPrefix = isPrefix,
                RangeEnd = watched.Count == 2 ? Arguments.Key(watched[1]) : EtcdBytes.Empty,
                StartRevision = ((IntegerValue)flags["rev"].Value).Value,
                PreviousKv = ((BoolValue)flags["prev-kv"].Value).Value,
                ProgressNotify = ((BoolValue)flags["progress-notify"].Value).Value,
            },
            hasDashes ? [.. arguments.Skip(beforeDashes)] : []);
    }

    private static Exception Refused(string text, bool isLineOnly) =>
        isLineOnly ? new WatchLineException(text) : Arguments.Bad(text);
}
