using Netcd.Base.GoSyntax;
using Netcd.Tls.Certificates;

namespace Netcd.Tls.Trust;

/// <summary>
/// Applies a CA's name constraints to the SANs of all certificates below it. As in Go, they never apply to a subject,
/// so a user whose common name looks like a host name is not affected.
/// </summary>
internal sealed class NameConstraintCheck(NameSubtrees subtrees, bool areExcluded)
{
    private readonly NetworkSet _networks = new(subtrees.Networks);
    private readonly DomainSet _dns = new(subtrees.Dns, areExcluded);
    private readonly DomainSet _uris = new(subtrees.Uris, areExcluded);
    private readonly DomainSet _mailDomains = new(subtrees.Mails.Where(static one => !one.Contains('@')), areExcluded);
    private readonly HashSet<Mailbox> _mailboxes = [.. subtrees.Mails.Select(Mailbox.Parse).OfType<Mailbox>()];

    /// <summary>Returns which name breaks a constraint of the chain; null if none does.</summary>
    public static string? Refuse(Certificate[] chain)
    {
        for (var i = 1; i < chain.Length; i++)
        {
            if (chain[i].Extensions.NameConstraints is not var (permitted, excluded))
            {
                continue;
            }

            NameConstraintCheck[] checks = [new(permitted, areExcluded: false), new(excluded, areExcluded: true)];
            var refusals = chain.Take(i).SelectMany(below => checks.SelectMany(check => check.Judge(below.Names)));
            if (refusals.FirstOrDefault(static refusal => refusal is not null) is { } first)
            {
                return first;
            }
        }

        return null;
    }

    private static bool IsDomainOfUri(string host) =>
        host is not ("" or ['[', ..]) && !host.Contains(':') && NameSyntax.AddressOf(host) is null
        && NameSyntax.IsDomain(host);

    // Returns for each name a refusal or null. Under constraints of any kind, all names must be well formed.
    private IEnumerable<string?> Judge(AlternativeNames names)
    {
        foreach (var address in names.Addresses)
        {
            yield return Judge("IP address", address.ToString(), subtrees.Networks.Count, _networks.Find(address));
        }

        foreach (var name in names.Dns)
        {
            yield return NameSyntax.IsDomain(name)
                ? Judge("DNS name", name, subtrees.Dns.Count, _dns.Find(name))
                : $"x509: cannot parse dnsName {GoText.Quote(name)}";
        }

        foreach (var (uri, host) in names.Uris)
        {
            yield return IsDomainOfUri(host)
                ? Judge("URI", uri, subtrees.Uris.Count, _uris.Find(host))
                : $"URI without a domain ({GoText.Quote(uri)}) cannot be matched against constraints";
        }

        foreach (var mail in names.Mails)
        {
            yield return Mailbox.Parse(mail) is { } box
                ? Judge(
                    "email address",
                    mail,
                    subtrees.Mails.Count,
                    _mailboxes.Contains(box) ? mail : _mailDomains.Find(box.Domain))
                : $"cannot parse rfc822Name {GoText.Quote(mail)}";
        }
    }

    // Without permitted names of a kind, all of that kind are permitted.
    private string? Judge(string kind, string name, int constraints, string? match) => (areExcluded, match) switch
    {
        (true, not null) => $"{kind} {GoText.Quote(name)} is excluded by constraint {GoText.Quote(match)}",
        (false, null) when constraints > 0 => $"{kind} {GoText.Quote(name)} is not permitted by any constraint",
        _ => null,
    };
}
