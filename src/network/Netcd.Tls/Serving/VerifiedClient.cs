using System.Security.Cryptography.X509Certificates;
using Netcd.Tls.Certificates;

namespace Netcd.Tls.Serving;

/// <summary>A client certificate whose chain leads to a trusted CA. Immutable; connections share it.</summary>
public sealed class VerifiedClient
{
    private readonly DateTimeOffset _from;
    private readonly DateTimeOffset _until;

    internal VerifiedClient(Certificate[] sent, IReadOnlyList<Certificate> chain, DateTimeOffset now)
    {
        Sent = sent;
        FrameworkCertificate = X509CertificateLoader.LoadCertificate(sent[0].Raw.Span);

        // The other certificates that were sent count too: when one becomes valid, the search takes another course.
        _from = now;
        _until = chain.Concat(sent).Select(one => one.NotBefore > now ? one.NotBefore : one.NotAfter)
            .Where(change => change >= now)
            .Min();
    }

    /// <summary>The client's own certificate.</summary>
    public Certificate Certificate => Sent[0];

    /// <summary>The same certificate, for ASP.NET Core and the handlers.</summary>
    public X509Certificate2 FrameworkCertificate { get; }

    /// <summary>All certificates that the client sent.</summary>
    internal Certificate[] Sent { get; }

    /// <summary>Whether no certificate has begun or ended since then, and the clock has not gone back.</summary>
    internal bool HoldsAt(DateTimeOffset now) => _from <= now && now < _until;
}
