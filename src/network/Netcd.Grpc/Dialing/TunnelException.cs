namespace Netcd.Grpc.Dialing;

/// <summary>A forward proxy could not be reached, or did not open a tunnel.</summary>
/// <param name="message">The proxy's address and the reason. It contains no credentials.</param>
/// <param name="innerException">The underlying error.</param>
public sealed class TunnelException(string message, Exception? innerException = null)
    : IOException(message, innerException);
