using Netcd.Base;

namespace Netcd.Raft.Tests;

/// <summary>Collects the error lines.</summary>
internal sealed class ErrorLog : IMemberLog
{
    public List<string> Lines { get; } = [];

    public bool IsEnabled(RaftLogLevel level) => level == RaftLogLevel.Error;

    public void Log(RaftLogLevel level, string message, params ReadOnlySpan<(string Key, object? Value)> fields) => Lines.Add(message);
}
