namespace Netcd.Raft;

/// <summary>Receives the state machine's log lines. Their texts are upstream's, which operators know.</summary>
public interface IRaftLogger
{
    /// <summary>Whether lines of this level are logged. If not, their texts are not built.</summary>
    bool IsEnabled(RaftLogLevel level);

    /// <summary>Logs one line. Called on the raft loop, so it must not block.</summary>
    void Log(RaftLogLevel level, string message);
}
