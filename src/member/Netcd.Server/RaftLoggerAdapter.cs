using Netcd.Raft;

namespace Netcd.Server;

/// <summary>Writes raft's log lines to the member's log.</summary>
internal sealed class RaftLoggerAdapter(IMemberLog log) : IRaftLogger
{
    public bool IsEnabled(RaftLogLevel level) => log.IsEnabled(level);

    public void Log(RaftLogLevel level, string message) => log.Log(level, message);
}
