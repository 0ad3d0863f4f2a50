using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Native.Tls;
using TlsContext = Netcd.Native.Tls.TlsContext;

namespace Netcd.Load.Connections;

/// <summary>Reads the TLS settings from <c>--cacert</c>, <c>--cert</c> and <c>--cert-key</c>.</summary>
internal static class LoadTls
{
    public static SslClientAuthenticationOptions Options(LoadOptions options)
    {
        var tls = new SslClientAuthenticationOptions
        {
            TargetHost = options.Endpoints[0].Host,
            ApplicationProtocols = [SslApplicationProtocol.Http2],
            CertificateChainPolicy = Policy(options),
        };
        if (options.Has("cert"))
        {
            var certificate = X509Certificate2.CreateFromPemFile(
                options.Text("cert", ""), options.Text("cert-key", ""));
            tls.ClientCertificateContext = SslStreamCertificateContext.Create(certificate, null);
        }

        return tls;
    }

    /// <summary>Returns OpenSSL's context, with the suite that Go prefers. A server asks for a certificate.</summary>
    public static TlsContext Context(LoadOptions options, bool isServer)
    {
        using var own = options.Has("cert")
            ? X509Certificate2.CreateFromPemFile(options.Required("cert"), options.Required("cert-key"))
            : null;
        using var key = (AsymmetricAlgorithm?)own?.GetRSAPrivateKey() ?? own?.GetECDsaPrivateKey();
        using var handle = (key as RSAOpenSsl)?.DuplicateKeyHandle() ?? (key as ECDsaOpenSsl)?.DuplicateKeyHandle();
        return new TlsContext(new TlsContextOptions
        {
            IsServer = isServer,
            Chain = own is null ? [] : [own.RawData],
            Key = handle,
            CipherSuites = [TlsCipherSuite.TLS_AES_128_GCM_SHA256],
            RequiresClientCertificate = isServer,
        });
    }

    /// <summary>Decides on the certificates that a server has sent to a <see cref="Native.Tls.TlsSession"/>.</summary>
    public static CertificateVerdict Verify(LoadOptions options, Uri endpoint, byte[][] sent)
    {
        using var leaf = X509CertificateLoader.LoadCertificate(sent[0]);
        using var chain = new X509Chain { ChainPolicy = Policy(options) };
        chain.ChainPolicy.ExtraStore.AddRange(sent.Skip(1).Select(X509CertificateLoader.LoadCertificate).ToArray());
        return chain.Build(leaf) && leaf.MatchesHostname(endpoint.IdnHost)
            ? CertificateVerdict.Accepted
            : CertificateVerdict.Rejected;
    }

    private static X509ChainPolicy Policy(LoadOptions options)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck,
        };
        policy.CustomTrustStore.ImportFromPemFile(options.Required("cacert"));
        return policy;
    }
}
