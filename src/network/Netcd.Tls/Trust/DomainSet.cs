namespace Netcd.Tls.Trust;

/// <summary>
/// Domains of name constraints, compared without regard to case. <c>a.b</c> covers itself and the names below it,
/// <c>.a.b</c> only those below it, and the empty domain covers everything.
/// </summary>
internal sealed class DomainSet
{
    private readonly HashSet<string> _domains;
    private readonly HashSet<int> _lengths;

    // For excluded domains: the domain without its first label, and the domain.
    private readonly Dictionary<string, string> _byParent = new(StringComparer.OrdinalIgnoreCase);

    /// <param name="domains">The constraints.</param>
    /// <param name="areExcluded">Whether a wildcard name is covered if it can stand for one of the domains.</param>
    public DomainSet(IEnumerable<string> domains, bool areExcluded)
    {
        _domains = new HashSet<string>(domains, StringComparer.OrdinalIgnoreCase);
        _lengths = [.. _domains.Select(static domain => domain.Length)];
        foreach (var domain in _domains.Where(domain => areExcluded && domain.Contains('.')))
        {
            _byParent[domain[domain.IndexOf('.')..]] = domain;
        }
    }

    /// <summary>Returns the domain that covers a name; null if none does.</summary>
    public string? Find(string name)
    {
        for (var start = 0; start <= name.Length; start++)
        {
            var isAtLabel = start == 0 || start == name.Length || name[start] == '.' || name[start - 1] == '.';
            if (isAtLabel && _lengths.Contains(name.Length - start) && _domains.TryGetValue(name[start..], out var one))
            {
                return one;
            }
        }

        return name.StartsWith('*') && name.IndexOf('.') is >= 0 and var dot
            ? _byParent.GetValueOrDefault(name[dot..])
            : null;
    }
}
