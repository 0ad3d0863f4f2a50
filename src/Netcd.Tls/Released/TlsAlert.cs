using Netcd.Tls;

namespace Netcd.Grpc.Tls;

/// <summary>Finds the reason that the other side sent when it closed a TLS connection.</summary>
/// <remarks>
/// With TLS 1.3, a server rejects a client's certificate only after the client has finished its handshake.
/// </remarks>
public static class TlsAlert
{
    /// <summary>
    /// Returns the alert in an error or its causes, with the text of Go's client; null if there is none.
    /// </summary>
    public static string? Find(Exception error)
    {
        for (var cause = error; cause is not null; cause = cause.InnerException)
        {
            if (cause.Message.Contains("SSL", StringComparison.Ordinal)
                && TlsErrorText.AlertIn(cause.Message) is { } alert)
            {
                return alert;
            }
        }

        return null;
    }
}
