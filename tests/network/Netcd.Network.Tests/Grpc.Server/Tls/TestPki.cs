using System.Security.Cryptography.X509Certificates;
using Netcd.TestKit;
using static Netcd.TestKit.TestCertificates;

namespace Netcd.Grpc.Server.Tests.Tls;

/// <summary>The files of a server with an ECDSA key, and the certificates of its clients.</summary>
public sealed class TestPki : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly TestCertificates _ca;

    /// <param name="name">The authority's name.</param>
    /// <param name="issuer">The authority that signs this authority's certificate; null if it is self-signed.</param>
    public TestPki(string name = "etcd-ca", TestPki? issuer = null)
    {
        _ca = new TestCertificates(_folder.Path, name, issuer?._ca, isRsa: false);
        WriteServer(NewServer());
    }

    public string CAFile => _ca.CaFile;

    public string CertFile => _ca.CertFile("server");

    public string KeyFile => _ca.KeyFile("server");

    public string CrlFile => _ca.CrlFile;

    public string At(string name) => _folder.File(name);

    /// <summary>A client certificate like those of kubeadm, with the given changes.</summary>
    public X509Certificate2 Client(
        string commonName = "kube-apiserver-etcd-client", string[]? usages = null, DateTimeOffset? notBefore = null,
        DateTimeOffset? notAfter = null, string[]? names = null, bool isRsa = false) =>
        _ca.Sign($"O=system:masters,CN={commonName}", usages ?? [ClientAuth], names ?? [], notBefore, notAfter, isRsa ? "client" : null);

    public X509Certificate2 NewServer(bool isRsa = false) =>
        _ca.Sign("O=system:masters,CN=localhost", [ServerAuth, ClientAuth], ["localhost", "127.0.0.1"], rsaKey: isRsa ? "server" : null);

    /// <summary>Writes a certificate and its key to the files that the server reads.</summary>
    public void WriteServer(X509Certificate2 certificate, bool usesPkcs8 = true) => _ca.Write("server", certificate, usesPkcs8);

    public void Revoke(X509Certificate2 certificate) => _ca.WriteCrl(certificate);

    public void WriteCrl() => _ca.WriteCrl();

    public void Dispose() => _folder.Dispose();
}
