using Netcd.Base;

namespace Netcd.Offline.Tests.Support;

/// <summary>Stores log lines, each with its message and fields.</summary>
internal sealed class RecordedLog : IMemberLog
{
    private readonly List<string> _lines = [];

    public IReadOnlyList<string> Lines => _lines;

    public bool IsEnabled(RaftLogLevel level) => true;

    public void Log(RaftLogLevel level, string message, params ReadOnlySpan<(string Key, object? Value)> fields)
    {
        var line = message;
        foreach (var (name, value) in fields)
        {
            line += $" {name}={value}";
        }

        _lines.Add(line);
    }
}
