using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Grpc;

namespace Netcd.Simulation.Clients.Transport;

/// <summary>Who makes a call, and the metadata that it sends.</summary>
/// <param name="Name">The user of the token, or else of the certificate; empty for nobody.</param>
internal sealed record SimCaller(string Name) : IMetadata
{
    public static readonly SimCaller Nobody = new("");

    // The transport has verified it. Handlers use only the name.
    private static readonly Lazy<X509Certificate2> Certificate = new(static () =>
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new CertificateRequest("CN=client", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(1));
    });

    public byte[]? Token { get; init; }

    /// <summary>The entry of the login that has issued the token.</summary>
    public int LoginIndex { get; init; }

    public bool DemandsLeader { get; init; }

    public PeerIdentity Peer => Name.Length == 0 || Token is not null ? PeerIdentity.Unknown : new PeerIdentity(null, Certificate.Value, Name);

    public bool TryGetValue(string key, out ReadOnlySpan<byte> value)
    {
        value = key == "token" ? Token : key == "hasleader" && DemandsLeader ? "true"u8 : default;
        return !value.IsEmpty;
    }

    public override string ToString() => Name.Length == 0 ? "" : $" as {Name}{(Token is null ? "" : " (token)")}";
}
