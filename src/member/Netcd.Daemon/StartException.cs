namespace Netcd.Daemon;

/// <summary>The server cannot start. The message is written to the last line of the log.</summary>
internal sealed class StartException(string message, Exception? innerException = null)
    : Exception(message, innerException)
{
    /// <summary>Whether a client listener is the reason. Go etcd has a different last line for that.</summary>
    public bool IsOfListener { get; init; }
}
