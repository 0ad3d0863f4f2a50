using System.Text;
using Netcd.Tls.Certificates;

namespace Netcd.Tls.Trust;

/// <summary>A set of certificates in which issuers are looked up. Immutable and thread safe.</summary>
internal sealed class CertificatePool
{
    private readonly HashSet<string> _encodings = new(StringComparer.Ordinal);
    private readonly ILookup<string, Certificate> _bySubject;

    public CertificatePool(IEnumerable<Certificate> certificates)
    {
        All = [.. certificates.Where(certificate => _encodings.Add(KeyOf(certificate)))];
        _bySubject = All.ToLookup(static certificate => certificate.Subject.Key, StringComparer.Ordinal);
    }

    /// <summary>Each certificate once, in the order of the file.</summary>
    public IReadOnlyList<Certificate> All { get; }

    public bool Contains(Certificate certificate) => _encodings.Contains(KeyOf(certificate));

    /// <summary>
    /// Returns the certificates whose subject is the child's issuer. Key identifiers only decide the order, because
    /// tools omit them, and change them when they issue a CA again.
    /// </summary>
    public IEnumerable<Certificate> PossibleIssuersOf(Certificate child)
    {
        var wanted = child.Extensions.AuthorityKeyId;
        return _bySubject[child.Issuer.Key].OrderBy(issuer => issuer.Extensions.SubjectKeyId switch
        {
            var id when id.Span.SequenceEqual(wanted.Span) => 0,
            var id when id.IsEmpty || wanted.IsEmpty => 1,
            _ => 2,
        });
    }

    private static string KeyOf(Certificate certificate) => Encoding.Latin1.GetString(certificate.Raw.Span);
}
