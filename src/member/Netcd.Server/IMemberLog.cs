using Netcd.Raft;

namespace Netcd.Server;

/// <summary>Receives a member's log lines. Thread safe; must not block.</summary>
public interface IMemberLog
{
    bool IsEnabled(RaftLogLevel level);

    /// <summary>Logs one line: a constant message in etcd's words, and its fields.</summary>
    void Log(RaftLogLevel level, string message, params ReadOnlySpan<KeyValuePair<string, object?>> fields);
}
