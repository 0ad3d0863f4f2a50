using System.Collections.Concurrent;
using System.Security.Cryptography;
using Netcd.Tls.Trust;

namespace Netcd.Tls.Serving;

/// <summary>
/// Verifies clients with one state of the CA file, and remembers those that it has accepted, because an API server
/// opens dozens of connections with the same certificate. Every handshake still proves that the client has the key.
/// Thread safe.
/// </summary>
/// <remarks>
/// An entry ends when the validity of one of its certificates begins or ends. The caller checks revocation each time.
/// </remarks>
/// <param name="options">The allowed names.</param>
/// <param name="authorities">The trusted CAs; null for the system's.</param>
/// <param name="time">The clock.</param>
internal sealed class VerifiedClients(TlsOptions options, CertificatePool? authorities, TimeProvider time)
{
    /// <summary>Each takes about 10 KB. When there are more, all are forgotten.</summary>
    public const int ClientsMax = 256;

    // Larger chains are verified each time.
    private const int ChainBytesMax = 16 * 1024;

    // By the SHA-256 of the certificates that the client sent.
    private readonly ConcurrentDictionary<string, VerifiedClient> _known = new(StringComparer.Ordinal);

    public CertificatePool? Authorities => authorities;

    /// <summary>Returns the client, or null and the reason why it is rejected. Revocation is not checked.</summary>
    /// <param name="sent">The certificates that the client sent, in DER, its own first.</param>
    /// <param name="refusal">The reason.</param>
    public VerifiedClient? Verify(byte[][] sent, out string? refusal)
    {
        var now = time.GetUtcNow();
        var key = string.Concat(sent.Select(static encoded => Convert.ToHexString(SHA256.HashData(encoded))));
        if (_known.TryGetValue(key, out var client) && client.HoldsAt(now))
        {
            refusal = null;
            return client;
        }

        client = VerifyAnew(sent, now, out refusal);
        if (client is not null && sent.Sum(static encoded => encoded.Length) <= ChainBytesMax)
        {
            if (_known.Count >= ClientsMax)
            {
                _known.Clear();
            }

            _known[key] = client;
        }

        return client;
    }

    private VerifiedClient? VerifyAnew(byte[][] encoded, DateTimeOffset now, out string? refusal)
    {
        if (Verifier.Parse(encoded, isOfClient: true, out refusal) is not { } sent)
        {
            return null;
        }

        refusal = Verifier.Refuse(sent, authorities, Verifier.ClientUsage, host: null, now, out var chain) is { } error
            ? Verifier.Failed + error
            : AllowList.Refuse(options, sent[0]);
        return refusal is null ? new VerifiedClient(sent, chain, now) : null;
    }
}
