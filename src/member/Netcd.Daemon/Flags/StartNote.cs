namespace Netcd.Daemon.Flags;

/// <summary>A log line that is created before the log is open.</summary>
internal sealed record StartNote(
    LogLevel Level, string Message, IReadOnlyList<KeyValuePair<string, object?>> Fields);
