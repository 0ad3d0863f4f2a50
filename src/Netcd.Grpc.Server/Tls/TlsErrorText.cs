using Microsoft.AspNetCore.Connections;
using Netcd.Native.Tls;

namespace Netcd.Grpc.Server.Tls;

/// <summary>Go's texts for failed TLS handshakes, as far as OpenSSL reports the reason.</summary>
internal static class TlsErrorText
{
    private const string Closed = "EOF";
    private const string Reset = "read: connection reset by peer";

    // OpenSSL's error texts, and those of Go's server for the same errors (crypto/tls).
    private static readonly (string OpenSsl, string Go)[] Reasons =
    [
        ("unsupported protocol", "tls: client offered only unsupported versions"),
        ("version too low", "tls: client offered only unsupported versions"),
        ("no shared cipher", "tls: no cipher suite supported by both client and server"),
        ("no application protocol", "tls: client requested unsupported application protocols"),
        ("unknown ca", "remote error: tls: unknown certificate authority"),
        ("bad certificate", "remote error: tls: bad certificate"),
        ("certificate unknown", "remote error: tls: unknown certificate"),
        ("certificate expired", "remote error: tls: expired certificate"),
        ("peer did not return a certificate", "tls: client didn't provide a certificate"),
        ("http request", "tls: first record does not look like a TLS handshake"),
    ];

    /// <summary>Whether a text means only that the client closed its connection.</summary>
    public static bool IsDeparture(string error) => error is Closed or Reset;

    /// <param name="error">The exception that ended the handshake.</param>
    /// <param name="isClosed">Whether the client has closed the connection.</param>
    public static string For(Exception error, bool isClosed) => error switch
    {
        OperationCanceledException => isClosed ? Closed : "i/o timeout",
        ConnectionResetException => Reset,
        IOException => Closed,
        _ => Array.Find(Reasons, reason => error.Message.Contains(reason.OpenSsl, StringComparison.Ordinal)).Go
            ?? error.Message,
    };

    /// <summary>Selects the alert that Go's server sends when it rejects a certificate with this text.</summary>
    public static ClientVerdict VerdictOf(string? refusal) => refusal switch
    {
        null => ClientVerdict.Rejected,
        _ when refusal.EndsWith("unknown authority", StringComparison.Ordinal) => ClientVerdict.UnknownAuthority,
        _ when refusal.Contains("x509: certificate has expired", StringComparison.Ordinal) => ClientVerdict.Expired,
        _ => ClientVerdict.Rejected,
    };
}
