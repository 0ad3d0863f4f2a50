using Netcd.Native.Tls;
using Netcd.Tls.Trust;

namespace Netcd.Tls;

/// <summary>Go's texts for failed TLS connections, as far as OpenSSL reports the reason.</summary>
public static class TlsErrorText
{
    public const string NotTls = "tls: first record does not look like a TLS handshake";

    private const string AlertMark = " alert ";

    // OpenSSL's error texts, and those of Go's crypto/tls for the same errors.
    private static readonly (string OpenSsl, string Go)[] Reasons =
    [
        ("no shared cipher", "tls: no cipher suite supported by both client and server"),
        ("no suitable key share", "tls: no key exchanges supported by both client and server"),
        ("no application protocol", "tls: client requested unsupported application protocols"),
        ("peer did not return a certificate", "tls: client didn't provide a certificate"),
        ("http request", NotTls),
    ];

    /// <summary>Translates OpenSSL's reason for a failure. Other texts stay as they are.</summary>
    public static string Of(string reason, bool isServer) => (AlertIn(reason), reason, isServer) switch
    {
        ({ } alert, _, _) => alert,
        (_, "unsupported protocol" or "version too low", true) => "tls: client offered only unsupported versions",
        (_, "unsupported protocol", false) => "tls: server selected unsupported protocol version",
        (_, "wrong version number" or "packet length too long", false) => NotTls,
        _ => Array.Find(Reasons, known => reason.Contains(known.OpenSsl, StringComparison.Ordinal)).Go ?? reason,
    };

    /// <summary>
    /// Returns the alert in an error or its causes, with the text of Go's client; null if there is none.
    /// </summary>
    /// <remarks>
    /// With TLS 1.3, a server rejects a client's certificate only after the client has finished its handshake.
    /// </remarks>
    public static string? FindAlert(Exception error)
    {
        for (var cause = error; cause is not null; cause = cause.InnerException)
        {
            if (cause.Message.Contains("SSL", StringComparison.Ordinal) && AlertIn(cause.Message) is { } alert)
            {
                return alert;
            }
        }

        return null;
    }

    /// <summary>Returns Go's text if OpenSSL's reason is an alert of the other side; otherwise null.</summary>
    internal static string? AlertIn(string reason) =>
        reason.IndexOf(AlertMark, StringComparison.Ordinal) is >= 0 and var start
            ? "remote error: tls: " + reason[(start + AlertMark.Length)..] switch
            {
                "unknown ca" => "unknown certificate authority",
                "certificate unknown" => "unknown certificate",
                "certificate expired" => "expired certificate",
                "certificate revoked" => "revoked certificate",
                "protocol version" => "protocol version not supported",
                var name => name,
            }
            : null;

    /// <summary>Selects the alert that Go's server sends when it rejects a certificate with this text.</summary>
    internal static CertificateVerdict VerdictOf(string? refusal) =>
        refusal?.StartsWith(Verifier.Failed + ChainSearch.UnknownAuthority, StringComparison.Ordinal) == true
            ? CertificateVerdict.UnknownAuthority
            : refusal?.StartsWith(Verifier.Failed + ChainRules.Expired, StringComparison.Ordinal) == true
                ? CertificateVerdict.Expired
                : CertificateVerdict.Rejected;
}
