using Netcd.CommandLine.Flags;

namespace Netcd.CommandLine;

/// <summary>A call of a command, as its code receives it.</summary>
public sealed class Invocation
{
    public required Command Command { get; init; }

    /// <summary>The word that the user typed: the command's name, a unique prefix of it, or its alias.</summary>
    public required string CalledAs { get; init; }

    public required IReadOnlyList<string> Arguments { get; init; }

    /// <summary>All words after the program's name, as they were typed.</summary>
    public IReadOnlyList<string> Line { get; init; } = [];

    /// <summary>Number of arguments before the first <c>--</c>; -1 if there is none.</summary>
    public required int ArgumentsBeforeDashes { get; init; }

    /// <summary>The command's own flags and the inherited ones.</summary>
    public required FlagSet Flags { get; init; }

    public required ProgramConsole Console { get; init; }

    /// <summary>Canceled by SIGINT and SIGTERM, once a command handles them.</summary>
    public CancellationToken Cancellation { get; init; }

    /// <summary>The release of etcd whose output the command reproduces.</summary>
    public ToolsRelease Release => ToolsRelease.Of(Console);

    public string Text(string flag) => Flags[flag].Text;

    public bool Bool(string flag) => ((BoolValue)Flags[flag].Value).Value;

    public long Number(string flag) => ((IntegerValue)Flags[flag].Value).Value;

    public ulong Unsigned(string flag) => ((UnsignedValue)Flags[flag].Value).Value;

    public TimeSpan Duration(string flag) => ((DurationValue)Flags[flag].Value).Value;

    public IReadOnlyList<string> List(string flag) => ((ListValue)Flags[flag].Value).Values;

    public bool Changed(string flag) => Flags[flag].IsChanged;
}
