using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.TestKit;

/// <summary>
/// The certificate authority of all tests and benchmarks. Its files have the layout that kubeadm uses in
/// <c>/etc/kubernetes/pki/etcd</c>: RSA keys, server and peer certificates with SANs, and client certificates.
/// </summary>
public sealed class TestCertificates
{
    public const string ServerAuth = "1.3.6.1.5.5.7.3.1";
    public const string ClientAuth = "1.3.6.1.5.5.7.3.2";

    // An RSA key is slow to make, so certificates with the same file name share one. CAs do if their folders have the same name.
    private static readonly ConcurrentDictionary<string, byte[]> Keys = new(StringComparer.Ordinal);

    private readonly string _directory;
    private readonly X509Certificate2 _ca;
    private readonly X509SignatureGenerator _signer;
    private readonly CertificateRevocationListBuilder _revoked = new();
    private int _lists;

    /// <param name="directory">Gets the files.</param>
    /// <param name="caName">The common name of the CA.</param>
    /// <param name="issuer">Signs the certificate of this CA; null if it is self-signed.</param>
    /// <param name="isRsa">False for a new ECDSA key, which no other CA shares.</param>
    public TestCertificates(string directory, string caName = "etcd-ca", TestCertificates? issuer = null, bool isRsa = true)
    {
        _directory = Directory.CreateDirectory(directory).FullName;
        var key = KeyOf(isRsa ? $"{Path.GetFileName(_directory)}/{caName}" : null);
        _signer = SignerOf(key);
        var request = new CertificateRequest(new X500DistinguishedName($"CN={caName}"), _signer.PublicKey, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign | X509KeyUsageFlags.DigitalSignature, true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, false));
        var now = DateTimeOffset.UtcNow;
        _ca = request.Create(issuer?._ca.SubjectName ?? request.SubjectName, (issuer ?? this)._signer, now.AddDays(-3650), now.AddDays(3650), NewSerial());
        File.WriteAllText(CaFile, _ca.ExportCertificatePem());
    }

    public string CaFile => Path.Combine(_directory, "ca.crt");

    public string CrlFile => Path.Combine(_directory, "revoked.crl");

    public string CertFile(string name) => Path.Combine(_directory, $"{name}.crt");

    public string KeyFile(string name) => Path.Combine(_directory, $"{name}.key");

    /// <summary>The three etcdctl flags that use one of the client certificates.</summary>
    public string[] ClientFlags(string name) =>
        [$"--cacert={CaFile}", $"--cert={CertFile(name)}", $"--key={KeyFile(name)}"];

    /// <summary>The flags of a member that requires client certificates.</summary>
    public string[] ServerFlags =>
    [
        $"--cert-file={CertFile("server")}", $"--key-file={KeyFile("server")}", "--client-cert-auth=true",
        $"--trusted-ca-file={CaFile}",
    ];

    /// <summary>The flags of a member that requires certificates from clients and peers.</summary>
    public string[] MutualTlsFlags =>
    [
        .. ServerFlags, $"--peer-cert-file={CertFile("peer")}", $"--peer-key-file={KeyFile("peer")}",
        "--peer-client-cert-auth=true", $"--peer-trusted-ca-file={CaFile}",
    ];

    /// <summary>The settings of netcd's client: one of the client certificates, and trust in only this CA.</summary>
    public SslClientAuthenticationOptions ClientOptions(string name)
    {
        var options = TrustOptions;
        options.ClientCertificates = [X509Certificate2.CreateFromPemFile(CertFile(name), KeyFile(name))];
        return options;
    }

    /// <summary>Trust in only this CA, without a client certificate.</summary>
    public SslClientAuthenticationOptions TrustOptions
    {
        get
        {
            var trust = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck,
            };
            trust.CustomTrustStore.Add(X509CertificateLoader.LoadCertificateFromFile(CaFile));
            return new SslClientAuthenticationOptions { CertificateChainPolicy = trust };
        }
    }

    /// <summary>Creates all certificates of a control-plane host.</summary>
    public TestCertificates WithKubeadmSet()
    {
        Issue("server", "node-1", server: true, client: true);
        Issue("peer", "node-1", server: true, client: true);
        Issue("apiserver-etcd-client", "kube-apiserver-etcd-client", server: false, client: true);
        Issue("healthcheck-client", "kube-etcd-healthcheck-client", server: false, client: true);
        return this;
    }

    /// <summary>Adds one of the certificates to the revocation list, and returns the path of that.</summary>
    public string Revoke(string name) => WriteCrl(X509CertificateLoader.LoadCertificateFromFile(CertFile(name)));

    /// <summary>Writes the revocation list with one more certificate, or none, and returns its path.</summary>
    public string WriteCrl(X509Certificate2? revoked = null)
    {
        if (revoked is not null)
        {
            _revoked.AddEntry(revoked);
        }

        File.WriteAllBytes(
            CrlFile, _revoked.Build(_ca.SubjectName, _signer, ++_lists, DateTimeOffset.UtcNow.AddDays(30), HashAlgorithmName.SHA256, KeyIdentifier));
        return CrlFile;
    }

    public void Issue(string name, string commonName, bool server, bool client, DateTimeOffset? notAfter = null)
    {
        string[] usages = server && client ? [ServerAuth, ClientAuth] : server ? [ServerAuth] : client ? [ClientAuth] : [];
        var end = notAfter ?? DateTimeOffset.UtcNow.AddDays(365);
        using var certificate = Sign($"CN={commonName}", usages, server ? ["localhost", commonName, "127.0.0.1", "::1"] : [], end.AddDays(-700), end, name);
        Write(name, certificate, usesPkcs8: false);
    }

    /// <summary>Returns a new certificate with its key.</summary>
    /// <param name="hosts">The DNS names and IP addresses for which it is valid.</param>
    /// <param name="rsaKey">The name of a shared RSA key; null for a new ECDSA key.</param>
    public X509Certificate2 Sign(
        string subject, string[] usages, string[] hosts, DateTimeOffset? notBefore = null, DateTimeOffset? notAfter = null, string? rsaKey = null)
    {
        using var key = KeyOf(rsaKey);
        var request = new CertificateRequest(new X500DistinguishedName(subject), SignerOf(key).PublicKey, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature | X509KeyUsageFlags.KeyEncipherment, true));
        if (hosts.Length > 0)
        {
            var names = new SubjectAlternativeNameBuilder();
            Array.ForEach(Array.FindAll(hosts, static host => !IPAddress.IsValid(host)), names.AddDnsName);
            Array.ForEach(Array.FindAll(hosts, static host => IPAddress.IsValid(host)), host => names.AddIpAddress(IPAddress.Parse(host)));
            request.CertificateExtensions.Add(names.Build());
        }

        if (usages.Length > 0)
        {
            request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([.. usages.Select(static usage => new Oid(usage))], false));
        }

        request.CertificateExtensions.Add(KeyIdentifier);
        var now = DateTimeOffset.UtcNow;
        using var signed = request.Create(_ca.SubjectName, _signer, notBefore ?? now.AddHours(-1), notAfter ?? now.AddYears(1), NewSerial());
        return key is RSA rsa ? signed.CopyWithPrivateKey(rsa) : signed.CopyWithPrivateKey((ECDsa)key);
    }

    /// <summary>Writes a certificate and its key under a name.</summary>
    public void Write(string name, X509Certificate2 certificate, bool usesPkcs8 = true)
    {
        using var key = certificate.GetRSAPrivateKey() ?? (AsymmetricAlgorithm)certificate.GetECDsaPrivateKey()!;
        File.WriteAllText(
            KeyFile(name), usesPkcs8 ? key.ExportPkcs8PrivateKeyPem() : key is RSA rsa ? rsa.ExportRSAPrivateKeyPem() : ((ECDsa)key).ExportECPrivateKeyPem());
        File.SetUnixFileMode(KeyFile(name), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        File.WriteAllText(CertFile(name), certificate.ExportCertificatePem());
    }

    private X509AuthorityKeyIdentifierExtension KeyIdentifier =>
        X509AuthorityKeyIdentifierExtension.CreateFromCertificate(_ca, includeKeyIdentifier: true, false);

    private static byte[] NewSerial() => [1, .. RandomNumberGenerator.GetBytes(7)];

    private static X509SignatureGenerator SignerOf(AsymmetricAlgorithm key) =>
        key is RSA rsa ? X509SignatureGenerator.CreateForRSA(rsa, RSASignaturePadding.Pkcs1) : X509SignatureGenerator.CreateForECDsa((ECDsa)key);

    private static AsymmetricAlgorithm KeyOf(string? rsaName)
    {
        if (rsaName is null)
        {
            return ECDsa.Create(ECCurve.NamedCurves.nistP256);
        }

        var key = RSA.Create(2048);
        key.ImportRSAPrivateKey(Keys.GetOrAdd(rsaName, static (_, fresh) => fresh.ExportRSAPrivateKey(), key), out _);
        return key;
    }
}
