using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Tls.Files;
using Netcd.Tls.Trust;

namespace Netcd.Tls.Dialing;

/// <summary>
/// Connects with <see cref="SslStream"/> and our verifier, for the client library on other systems than Linux. The
/// framework has no Ed25519, and chooses by itself which certificates of the file it sends.
/// </summary>
internal static class FrameworkTls
{
    /// <summary>Performs the handshake. Returns the stream, and the protocol that ALPN selected.</summary>
    public static async Task<(Stream Stream, string Protocol)> OpenAsync(
        Stream connection,
        CertifiedKey? pair,
        TlsOptions options,
        bool isHttp2,
        ServerCheck check,
        CancellationToken cancellation)
    {
        var settings = new SslClientAuthenticationOptions
        {
            TargetHost = check.Host,
            ApplicationProtocols = isHttp2 ? [SslApplicationProtocol.Http2] : null,
            ClientCertificateContext = pair is null ? null : ContextOf(pair),
            EnabledSslProtocols = (options.AllowsTls12 ? SslProtocols.Tls12 : SslProtocols.None)
                | (options.AllowsTls13 ? SslProtocols.Tls13 : SslProtocols.None),
            AllowRenegotiation = false,
            AllowTlsResume = false,
            CertificateChainPolicy = OfflinePolicy(Verifier.ServerUsage),
            RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
                check.IsUpToSystem ? errors == SslPolicyErrors.None
                : check.Refuse(Sent(certificate, chain)) is { } refusal ? throw new AuthenticationException(refusal)
                : true,
        };
        var stream = new SslStream(connection);
        try
        {
            await stream.AuthenticateAsClientAsync(settings, cancellation).ConfigureAwait(false);
            return (stream, stream.NegotiatedApplicationProtocol.ToString());
        }
        catch (Exception problem)
        {
            await stream.DisposeAsync().ConfigureAwait(false);

            // From .NET 11 on, the framework wraps what the callback throws.
            if (problem is AuthenticationException { InnerException: AuthenticationException refusal })
            {
                throw new AuthenticationException(refusal.Message, refusal);
            }

            throw;
        }
    }

    /// <summary>The framework always builds a chain of its own. With this policy it downloads nothing for it.</summary>
    public static X509ChainPolicy OfflinePolicy(string usage) => new()
    {
        RevocationMode = X509RevocationMode.NoCheck,
        DisableCertificateDownloads = true,
        ApplicationPolicy = { new Oid(usage) },
    };

    /// <summary>Returns the certificates of a handshake, which the framework puts into the chain's policy.</summary>
    public static byte[][] Sent(X509Certificate? certificate, X509Chain? chain) => certificate is null
        ? []
        : [certificate.GetRawCertData(), .. chain?.ChainPolicy.ExtraStore.Select(static other => other.RawData) ?? []];

    private static SslStreamCertificateContext ContextOf(CertifiedKey pair)
    {
        try
        {
            return pair.FrameworkContext;
        }
        catch (CryptographicException problem)
        {
            throw new AuthenticationException(problem.Message, problem);
        }
    }
}
