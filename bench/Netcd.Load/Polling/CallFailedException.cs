namespace Netcd.Load.Polling;

/// <summary>A server has refused a call or left it unanswered. Overload can explain that.</summary>
internal sealed class CallFailedException(string message) : LoadException(message)
{
    public bool IsCompacted => Message.Contains("has been compacted", StringComparison.Ordinal);
}
