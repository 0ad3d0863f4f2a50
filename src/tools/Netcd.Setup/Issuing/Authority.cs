using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Netcd.Setup.Plans;
using Netcd.Tls.Certificates;
using Netcd.Tls.Files;
using Netcd.Tls.Trust;

namespace Netcd.Setup.Issuing;

/// <summary>
/// A CA with its key. It and all that it issues are pairs: one PEM text with the certificate and its key, so that one
/// rename replaces both.
/// </summary>
internal sealed class Authority
{
    private const int SerialBytes = 16;
    private const int ValidityYears = 10;

    // A machine whose clock is behind must accept a new certificate at once.
    private static readonly TimeSpan Backdating = TimeSpan.FromHours(1);

    private readonly string _pair;

    /// <exception cref="CryptographicException">The file is not a CA's certificate with its key.</exception>
    public Authority(LoadedFile file)
    {
        Certificate = new CertifiedKey(file, file).Leaf;
        _pair = LoadedFile.DecodePem(file.Contents);
    }

    public Certificate Certificate { get; }

    /// <summary>Returns the pair of a new CA.</summary>
    public static byte[] Create(string name, DateTimeOffset now)
    {
        using var key = NewKey();
        var request = Request(name, key);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, true, 0, critical: true));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true));
        using var certificate = request.Create(
            request.SubjectName, X509SignatureGenerator.CreateForECDsa(key), now - Backdating,
            now.AddYears(ValidityYears), NewSerial());
        return PairOf(certificate, key);
    }

    /// <summary>Returns a pair with a new key, after checking it by the rules that members apply.</summary>
    /// <param name="name">The name in the subject.</param>
    /// <param name="hosts">The hosts of a member; none for a client.</param>
    /// <param name="now">The start of the validity.</param>
    /// <param name="validity">It ends sooner if the CA does.</param>
    /// <param name="hasCommonName">If not, the name is an organizational unit, which means nothing to etcd.</param>
    /// <exception cref="CryptographicException">Members would refuse the certificate.</exception>
    public byte[] Issue(
        string name, IReadOnlyList<HostName> hosts, DateTimeOffset now, TimeSpan validity, bool hasCommonName = true)
    {
        using var key = NewKey();
        using var ownKey = ECDsa.Create();
        using var own = X509CertificateLoader.LoadCertificate(Certificate.Raw.Span);
        ImportKey(ownKey);

        // A member is a client too: of its peers, and in Go etcd of itself, for the JSON gateway.
        string[] usages = hosts.Count > 0 ? [Verifier.ServerUsage, Verifier.ClientUsage] : [Verifier.ClientUsage];
        var request = Request(name, key, hasCommonName);
        var extensions = request.CertificateExtensions;
        extensions.Add(new X509BasicConstraintsExtension(false, false, 0, critical: true));
        extensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        extensions.Add(new X509EnhancedKeyUsageExtension([.. usages.Select(static one => new Oid(one))], false));
        extensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(own, true, false));
        if (hosts.Count > 0)
        {
            extensions.Add(NamesOf(hosts));
        }

        var end = validity < Certificate.NotAfter - now ? now + validity : Certificate.NotAfter;
        using var certificate = request.Create(
            own.SubjectName, X509SignatureGenerator.CreateForECDsa(ownKey), now - Backdating, end, NewSerial());
        var pair = new LoadedFile(name, PairOf(certificate, key));
        var issued = new CertifiedKey(pair, pair).Leaf;
        var refusal = hosts.Select(host => Refuse(issued, Verifier.ServerUsage, host.Text, now))
            .Append(Refuse(issued, Verifier.ClientUsage, null, now)).FirstOrDefault(static one => one is not null);
        return refusal is null ? pair.Contents : throw new CryptographicException(refusal);
    }

    public bool HasIssued(Certificate certificate) => certificate.CheckSignatureOf(Certificate) is null;

    private string? Refuse(Certificate issued, string usage, string? host, DateTimeOffset now) =>
        Verifier.Refuse([issued], new CertificatePool([Certificate]), usage, host, now, out _);

    private void ImportKey(ECDsa key)
    {
        try
        {
            key.ImportFromPem(_pair);
        }
        catch (ArgumentException problem)
        {
            throw new CryptographicException("the CA's file must have one ECDSA key", problem);
        }
    }

    // Every client of etcd supports this curve, and its handshakes are the cheapest.
    private static ECDsa NewKey() => ECDsa.Create(ECCurve.NamedCurves.nistP256);

    private static byte[] NewSerial() => [1, .. RandomNumberGenerator.GetBytes(SerialBytes)];

    private static CertificateRequest Request(string name, ECDsa key, bool hasCommonName = true)
    {
        var subject = new X500DistinguishedNameBuilder();
        if (hasCommonName)
        {
            subject.AddCommonName(name);
        }
        else
        {
            subject.AddOrganizationalUnitName(name);
        }

        var request = new CertificateRequest(subject.Build(), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        return request;
    }

    private static X509Extension NamesOf(IEnumerable<HostName> hosts)
    {
        var names = new SubjectAlternativeNameBuilder();
        foreach (var host in hosts.Distinct())
        {
            if (host.Address is { } address)
            {
                names.AddIpAddress(address);
            }
            else
            {
                names.AddDnsName(host.Text);
            }
        }

        return names.Build();
    }

    private static byte[] PairOf(X509Certificate2 certificate, ECDsa key) =>
        Encoding.ASCII.GetBytes($"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n");
}
