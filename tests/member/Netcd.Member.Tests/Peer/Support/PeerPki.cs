using Microsoft.Extensions.Logging.Abstractions;
using Netcd.TestKit;
using Netcd.Tls.Dialing;
using Netcd.Tls.Serving;

namespace Netcd.Peer.Tests.Support;

/// <summary>A certificate authority and peer certificates, in a folder of its own.</summary>
internal sealed class PeerPki : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly TestCertificates _ca;

    public PeerPki() => _ca = new TestCertificates(_folder.Path, "peers", isRsa: false);

    /// <summary>
    /// Returns the files of a peer's certificate, which by default is valid for the loopback address.
    /// </summary>
    public TlsServerOptions Files(string commonName, string address = "127.0.0.1", string? authority = null)
    {
        var name = Guid.NewGuid().ToString("N");
        _ca.Write(name, _ca.Sign($"CN={commonName}", [TestCertificates.ServerAuth, TestCertificates.ClientAuth], [address]));
        return new TlsServerOptions { CertFile = _ca.CertFile(name), KeyFile = _ca.KeyFile(name), TrustedCAFile = authority ?? _ca.CaFile, ClientCertAuth = true };
    }

    public string At(string name) => _folder.File(name);

    public static Task<TestPeer> StartAsync(
        ulong id, TlsServerOptions files, bool skipsVerification = false) => TestPeer.StartAsync(
        id,
        server: new TlsServer(files, TimeProvider.System, NullLogger.Instance),
        client: new TlsClient(
            new TlsClientOptions
            {
                CertFile = files.CertFile,
                KeyFile = files.KeyFile,
                TrustedCAFile = files.TrustedCAFile,
                AllowedCommonNames = files.AllowedCommonNames,
                SkipsVerification = skipsVerification,
            },
            TimeProvider.System,
            NullLogger.Instance));

    public void Dispose() => _folder.Dispose();
}
