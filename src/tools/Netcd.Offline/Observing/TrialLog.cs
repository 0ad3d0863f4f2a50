using Netcd.Base;
using Netcd.State.Directory.Boot;

namespace Netcd.Offline.Observing;

/// <summary>Learns from the log lines of a start what it has skipped or repaired. For one thread.</summary>
internal sealed class TrialLog : IMemberLog
{
    internal List<string> SkippedSnapshots { get; } = [];

    internal List<string> VoterDifferences { get; } = [];

    internal List<string> WrongLengths { get; } = [];

    /// <summary>Why the member would abstain.</summary>
    internal string? LostEntries { get; private set; }

    internal bool HasRepairedLog { get; private set; }

    /// <summary>The path of a leader's database that has replaced <c>db</c>.</summary>
    internal string? ReceivedDatabase { get; private set; }

    public bool IsEnabled(RaftLogLevel level) => level > RaftLogLevel.Debug;

    public void Log(RaftLogLevel level, string message, params ReadOnlySpan<(string Key, object? Value)> fields)
    {
        switch (message)
        {
            case "failed to read a snap file":
                SkippedSnapshots.Add(Field(fields, "error"));
                break;
            case "the listed voters and raft's voters differ":
                VoterDifferences.Add(Field(fields, "differences"));
                break;
            case LogLoss.LengthMessage:
                WrongLengths.Add(Field(fields, "damage"));
                break;
            case LogLoss.AbstainingMessage:
                LostEntries = Field(fields, "reason");
                break;
            case LogLoss.TornMessage:
                HasRepairedLog = true;
                break;
            case "Recovering from snapshot backend":
                ReceivedDatabase = Field(fields, "path");
                break;
        }
    }

    private static string Field(ReadOnlySpan<(string Key, object? Value)> fields, string name) =>
        $"{fields.ToArray().Single(field => field.Key == name).Value}";
}
