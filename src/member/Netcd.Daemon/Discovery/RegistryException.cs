namespace Netcd.Daemon.Discovery;

/// <summary>The discovery service cannot be reached, or has rejected a request.</summary>
internal sealed class RegistryException(string message, Exception? innerException = null)
    : Exception(message, innerException);
