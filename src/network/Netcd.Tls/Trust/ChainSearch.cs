using Netcd.Base.GoSyntax;
using Netcd.Tls.Certificates;

namespace Netcd.Tls.Trust;

/// <summary>
/// Finds the chains from a certificate to a trusted one, by names and signatures. There can be several, because CAs
/// are renewed and cross-signed. The order and the limit are Go's, so both give up on the same input.
/// </summary>
/// <param name="authorities">The trusted certificates. A chain ends at the first of them.</param>
/// <param name="intermediates">The other certificates that the sender supplied.</param>
/// <param name="now">The time at which every certificate of a chain must be valid.</param>
internal sealed class ChainSearch(CertificatePool authorities, CertificatePool intermediates, DateTimeOffset now)
{
    public const string UnknownAuthority = "x509: certificate signed by unknown authority";

    // CAs that all sign each other have a factorial number of chains. This also limits the depth of the recursion.
    private const int CandidatesMax = 100;

    private readonly List<Certificate> _path = [];
    private readonly List<Certificate[]> _found = [];
    private int _candidates;

    /// <summary>The reason why no chain was found.</summary>
    public string Failure { get; private set; } = UnknownAuthority;

    /// <summary>Returns the chains, each with the leaf first. Call this once.</summary>
    public List<Certificate[]> Find(Certificate leaf)
    {
        if (authorities.Contains(leaf))
        {
            return [[leaf]];
        }

        Failure = Extend(leaf);
        return _found;
    }

    private static string Hint(string reason, Certificate issuer)
    {
        var name = issuer.CommonName.Length > 0
            ? issuer.CommonName
            : issuer.Subject.Organization ?? $"serial:{issuer.SerialText}";
        return $" (possibly because of {GoText.Quote(reason)} while trying to verify candidate authority certificate "
            + $"{GoText.Quote(name)})";
    }

    // Adds the chains that continue the path with this certificate. Returns the reason to report if there are none.
    private string Extend(Certificate child)
    {
        _path.Add(child);
        string? failure = null;
        string? hint = null;
        var candidates = authorities.PossibleIssuersOf(child).Select(static issuer => (issuer, isTrusted: true))
            .Concat(intermediates.PossibleIssuersOf(child).Select(static issuer => (issuer, isTrusted: false)));
        foreach (var (issuer, isTrusted) in candidates)
        {
            if (++_candidates > CandidatesMax)
            {
                failure = "x509: signature check attempts limit reached while verifying certificate chain";
                break;
            }

            if (IsOnPath(issuer))
            {
                continue;
            }

            if (child.CheckSignatureOf(issuer) is { } notSigned)
            {
                hint ??= Hint(notSigned, issuer);
            }
            else if (ChainRules.RefuseIssuer(issuer, isTrusted, _path.Count - 1, now) is { } invalid)
            {
                failure = invalid;
            }
            else if (isTrusted)
            {
                _found.Add([.. _path, issuer]);
            }
            else
            {
                failure = Extend(issuer);
            }
        }

        _path.RemoveAt(_path.Count - 1);
        return failure ?? UnknownAuthority + hint;
    }

    // Cross-signed CAs form loops of different certificates with the same subject, key and SANs. As in Go, the check
    // ends at a certificate with that subject and key if only one of the two has SANs.
    private bool IsOnPath(Certificate issuer)
    {
        foreach (var earlier in _path.Where(one => one.Identity == issuer.Identity))
        {
            if (earlier.Names.Raw.Span.SequenceEqual(issuer.Names.Raw.Span))
            {
                return true;
            }

            if (earlier.Names.Raw.IsEmpty || issuer.Names.Raw.IsEmpty)
            {
                return false;
            }
        }

        return false;
    }
}
