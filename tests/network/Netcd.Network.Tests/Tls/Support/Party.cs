using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Tls.Certificates;

namespace Netcd.Tls.Tests.Support;

/// <summary>A certificate with its key. Without an issuer it is self-signed.</summary>
internal sealed class Party(string name, Party? issuer = null, params X509Extension[] extensions)
{
    /// <summary>The time from which the days of validity count.</summary>
    public static readonly DateTimeOffset Now = DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.ToUnixTimeSeconds());

    public string Name => name;

    public PartyKey Key { get; init; } = PartyKey.Of("nistP256");

    /// <summary>Signs instead of the issuer's key.</summary>
    public PartyKey? Signer { get; init; }

    public (double First, double Last) Days { get; init; } = (-100, 100);

    public byte Serial { get; init; } = 1;

    public byte[] Raw => field ??= Encode();

    public Certificate Certificate => field ??= new Certificate(Raw);

    public string Pem => PemEncoding.WriteString("CERTIFICATE", Raw) + "\n";

    public string KeyPem => PemEncoding.WriteString("PRIVATE KEY", Key.Pkcs8) + "\n";

    private byte[] Encode()
    {
        var request = new CertificateRequest(new X500DistinguishedName($"CN={name}"), Key.PublicKey, HashAlgorithmName.SHA256);
        Array.ForEach(extensions, request.CertificateExtensions.Add);
        using var signed = request.Create(
            new X500DistinguishedName($"CN={issuer?.Name ?? name}"), Signer ?? issuer?.Key ?? Key,
            Now.AddDays(Days.First), Now.AddDays(Days.Last), [Serial]);
        return signed.RawData;
    }
}
