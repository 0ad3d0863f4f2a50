namespace Netcd.Daemon.Discovery;

/// <summary>The other members could not be found. The message is etcd's.</summary>
internal sealed class DiscoveryException(string message, Exception? innerException = null)
    : Exception(message, innerException)
{
    public DiscoveryFault Fault { get; init; }
}
