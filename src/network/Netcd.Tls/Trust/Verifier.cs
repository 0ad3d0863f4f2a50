using System.Security.Cryptography;
using Netcd.Tls.Certificates;

namespace Netcd.Tls.Trust;

/// <summary>
/// Decides whether the other side of a connection is trusted, with the rules and error texts of Go's crypto/tls and
/// crypto/x509. Every port and every outgoing connection uses it. Nothing is downloaded.
/// </summary>
internal static class Verifier
{
    public const string ServerUsage = "1.3.6.1.5.5.7.3.1";
    public const string ClientUsage = "1.3.6.1.5.5.7.3.2";

    /// <summary>What Go's TLS puts before a reason of <see cref="Refuse"/>.</summary>
    public const string Failed = "tls: failed to verify certificate: ";

    // Checking a signature with a longer key is so slow that strangers could use up the processors.
    private const int RsaBitsMax = 8192;

    /// <summary>Parses the certificates of a handshake. Returns null and the reason if one cannot be used.</summary>
    /// <param name="sent">The certificates in DER, the sender's own first.</param>
    /// <param name="isOfClient">Whether a client sent them.</param>
    /// <param name="refusal">The reason.</param>
    public static Certificate[]? Parse(byte[][] sent, bool isOfClient, out string? refusal)
    {
        var sender = isOfClient ? "client" : "server";
        Certificate[] parsed;
        try
        {
            parsed = Array.ConvertAll(sent, static raw => new Certificate(raw));
        }
        catch (CryptographicException problem)
        {
            var what = isOfClient ? "client certificate" : "certificate from server";
            refusal = $"tls: failed to parse {what}: {problem.Message}";
            return null;
        }

        refusal = parsed switch
        {
            [] => $"tls: {sender} didn't provide a certificate",
            [{ Key.Kind: KeyKind.Other }, ..] => $"tls: {sender} certificate contains an unsupported public key",
            [{ Key.Weakness: { } weak }, ..] => $"tls: invalid signature by the {sender} certificate: {weak}",
            _ when Array.Exists(parsed, static one => one.Key.RsaBits > RsaBitsMax) =>
                $"tls: {sender} sent certificate containing RSA key larger than {RsaBitsMax} bits",
            _ => null,
        };
        return refusal is null ? parsed : null;
    }

    /// <summary>Returns the reason why the first certificate is not trusted; null if it is.</summary>
    /// <param name="sent">The sender's certificate, then any that may lead to a CA, in any order.</param>
    /// <param name="authorities">The trusted certificates, roots or not; null for the system's.</param>
    /// <param name="usage">The extended key usage that the chain must allow.</param>
    /// <param name="host">The name or address that the certificate must be valid for; null for a client.</param>
    /// <param name="now">The time at which the chain must be valid.</param>
    /// <param name="chain">The accepted chain, from the sender's certificate to the trusted one.</param>
    public static string? Refuse(
        IReadOnlyList<Certificate> sent,
        CertificatePool? authorities,
        string usage,
        string? host,
        DateTimeOffset now,
        out IReadOnlyList<Certificate> chain)
    {
        chain = [];
        if ((ChainRules.RefuseOne(sent[0], now) ?? (host is null ? null : HostNames.Refuse(sent[0], host))) is { } own)
        {
            return own;
        }

        var search = new ChainSearch(authorities ?? SystemAuthorities.Pool, new CertificatePool(sent.Skip(1)), now);
        string? first = null;
        foreach (var candidate in search.Find(sent[0]))
        {
            if (ChainRules.RefuseWhole(candidate, usage) is not { } refusal)
            {
                chain = candidate;
                return null;
            }

            first ??= refusal;
        }

        return first ?? search.Failure;
    }
}
