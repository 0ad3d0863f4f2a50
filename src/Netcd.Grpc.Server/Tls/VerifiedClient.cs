using System.Security.Cryptography.X509Certificates;
using Netcd.Grpc.Tls;

namespace Netcd.Grpc.Server.Tls;

/// <summary>A client certificate whose chain leads to a trusted CA. Immutable; connections share it.</summary>
internal sealed class VerifiedClient
{
    private readonly DateTime _from;
    private readonly DateTime _until;

    public VerifiedClient(X509Certificate2 certificate, X509Chain chain, DateTimeOffset now)
    {
        Certificate = certificate;
        CommonName = Subject.CommonName(certificate);
        Serials = [.. chain.ChainElements.Select(static element => element.Certificate.SerialNumberBytes.ToArray())];
        _from = now.UtcDateTime;

        // Count all certificates that were at hand, because CertificateTrust may have tried other chains than this.
        _until = chain.ChainPolicy.CustomTrustStore.Concat(chain.ChainPolicy.ExtraStore).Append(certificate)
            .Select(static other => other.NotAfter.ToUniversalTime())
            .Where(end => end >= _from.AddSeconds(-1))
            .DefaultIfEmpty(_from)
            .Min();
    }

    public X509Certificate2 Certificate { get; }

    public string CommonName { get; }

    /// <summary>The serial numbers of the chain's certificates.</summary>
    public IReadOnlyList<byte[]> Serials { get; }

    /// <summary>Whether no certificate has expired since the verification, and the clock has not gone back.</summary>
    public bool HoldsAt(DateTimeOffset now) => _from <= now.UtcDateTime && now.UtcDateTime < _until;
}
