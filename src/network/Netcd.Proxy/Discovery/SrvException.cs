namespace Netcd.Proxy.Discovery;

/// <summary>Looking up SRV records failed. The message is Go's.</summary>
public sealed class SrvException(string message, Exception? inner = null) : Exception(message, inner);
