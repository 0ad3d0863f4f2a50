namespace Netcd.Base;

/// <summary>Receives the log lines of a member, or of a tool that works on its files. Must not block.</summary>
public interface IMemberLog
{
    /// <summary>Whether lines of this level are logged. If not, their texts need not be built.</summary>
    bool IsEnabled(RaftLogLevel level);

    /// <summary>Logs one line: a message in etcd's words, and its fields. Thread safe.</summary>
    void Log(RaftLogLevel level, string message, params ReadOnlySpan<(string Key, object? Value)> fields);
}

/// <summary>Severity of a log line.</summary>
public enum RaftLogLevel
{
    Debug = 0,
    Information = 1,
    Warning = 2,
    Error = 3,
}
