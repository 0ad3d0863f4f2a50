using Netcd.Base;
using Netcd.CommandLine;

namespace Netcd.Commands.Files;

/// <summary>A log for commands that etcd does not have: only warnings, as plain sentences.</summary>
public sealed class WarningLog(ProgramConsole console) : IMemberLog
{
    public bool IsEnabled(RaftLogLevel level) => level >= RaftLogLevel.Warning;

    public void Log(RaftLogLevel level, string message, params ReadOnlySpan<(string Key, object? Value)> fields)
    {
        if (IsEnabled(level))
        {
            var details = string.Concat(fields.ToArray().Select(static field => $", {field.Key}: {field.Value}"));
            console.WriteErrorLine($"Warning: {message}{details}");
        }
    }
}
