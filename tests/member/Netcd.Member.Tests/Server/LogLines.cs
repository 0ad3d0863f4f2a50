using System.Collections.Concurrent;
using Netcd.Base;

namespace Netcd.Server.Tests;

/// <summary>Collects a member's log lines.</summary>
internal sealed class LogLines : IMemberLog
{
    private readonly ConcurrentQueue<(string Message, Dictionary<string, object?> Fields)> _lines = new();

    /// <summary>The lines so far, in their order.</summary>
    internal IEnumerable<(string Message, Dictionary<string, object?> Fields)> All => _lines;

    public bool IsEnabled(RaftLogLevel level) => true;

    public void Log(RaftLogLevel level, string message, params ReadOnlySpan<(string Key, object? Value)> fields) =>
        _lines.Enqueue((message, fields.ToArray().ToDictionary(StringComparer.Ordinal)));

    internal bool Has(string message) => _lines.Any(line => line.Message == message);

    /// <summary>The fields of the last line with this message, as text.</summary>
    internal string Of(string message) => string.Join(
        ' ', _lines.Last(line => line.Message == message).Fields.Select(field => $"{field.Key}={field.Value}"));
}
