using System.Security.Authentication;
using System.Security.Cryptography;
using Netcd.Native.Tls;
using Netcd.Tls.Serving;
using Netcd.Tls.Trust;

namespace Netcd.Tls.Files;

/// <summary>
/// What handshakes share while the files stay the same. Immutable, so a running handshake can continue to use it. An
/// old one is left to the garbage collector for the same reason.
/// </summary>
/// <param name="Pair">Our certificate; null for a client without one.</param>
/// <param name="Authorities">The trusted CAs; null for the system's.</param>
/// <param name="Context">OpenSSL's form of the settings; null where the framework's TLS is used instead.</param>
internal sealed record TlsMaterial(CertifiedKey? Pair, CertificatePool? Authorities, TlsContext? Context)
{
    /// <summary>Returns OpenSSL's form of the settings.</summary>
    /// <exception cref="CryptographicException">OpenSSL rejects them.</exception>
    public static TlsContext ContextOf(TlsOptions options, CertifiedKey? pair, CertificatePool? authorities)
    {
        var server = options as TlsServerOptions;
        using var key = pair?.Key.Open();
        try
        {
            return new TlsContext(new TlsContextOptions
            {
                IsServer = server is not null,
                Chain = pair?.Chain ?? [],
                Key = key,
                CipherSuites = CipherSuites.Offered(options.CipherSuites),
                AllowsTls12 = options.AllowsTls12,
                AllowsTls13 = options.AllowsTls13,
                RequiresClientCertificate = server is { RequiresClientCertificate: true },
                AuthorityNames = server is null || authorities is null
                    ? []
                    : [.. authorities.All.DistinctBy(static one => one.Subject.Key)
                        .Select(static one => one.Subject.Raw)],
            });
        }
        catch (AuthenticationException problem)
        {
            throw TrialHandshake.Refusal(pair, problem);
        }
    }
}
