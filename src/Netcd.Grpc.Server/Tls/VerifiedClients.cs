using System.Collections.Concurrent;
using System.Security.Cryptography;

namespace Netcd.Grpc.Server.Tls;

/// <summary>
/// Remembers the certificates that one state of the CA file has accepted, because an API server opens dozens of
/// connections with the same one. Every handshake still proves that the client has the key, and checks the dates and
/// the revocation list. Thread safe.
/// </summary>
internal sealed class VerifiedClients(ClientCertificateCheck check, TlsMaterial material, TimeProvider time)
{
    // Each takes about 10 KB. When there are more, all are forgotten.
    private const int ClientsMax = 256;

    // By the SHA-256 of the certificates that the client sent.
    private readonly ConcurrentDictionary<string, VerifiedClient> _known = new(StringComparer.Ordinal);

    /// <summary>Returns the client, or null and the reason why it is rejected.</summary>
    /// <param name="sent">The certificates that the client sent, in DER, its own first.</param>
    /// <param name="refusal">The reason.</param>
    public VerifiedClient? Verify(byte[][] sent, out string? refusal)
    {
        var key = string.Concat(sent.Select(static encoded => Convert.ToHexString(SHA256.HashData(encoded))));
        if (!_known.TryGetValue(key, out var client) || !client.HoldsAt(time.GetUtcNow()))
        {
            client = check.Verify(sent, material.TrustedCAs, out refusal);
            if (client is null)
            {
                return null;
            }

            Remember(key, client);
        }

        refusal = check.Revoked(client);
        return refusal is null ? client : null;
    }

    private void Remember(string key, VerifiedClient client)
    {
        if (_known.Count >= ClientsMax)
        {
            _known.Clear();
        }

        // The system's CAs can change without our noticing.
        if (material.TrustedCAs is not null)
        {
            _known[key] = client;
        }
    }
}
