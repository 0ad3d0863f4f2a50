namespace Netcd.Base.GoSyntax;

/// <summary>
/// A listen or advertise URL. Accepts only what etcd allows: http or https with host and port, or unix or unixs with
/// the name of a socket file; no path. As in etcd, a port that is too high fails only when it is used.
/// </summary>
public sealed record EtcdUrl(string Scheme, string Host, int Port, string Text) : IComparable<EtcdUrl>
{
    public bool IsUnix => Scheme is "unix" or "unixs";

    public bool IsTls => Scheme is "https" or "unixs";

    /// <summary>Host and port as Go joins them (IPv6 in brackets), or the socket file's name.</summary>
    public string Address => IsUnix ? GoUrl.Split(Text).Remainder : GoUrl.Split(Text).Address;

    public int CompareTo(EtcdUrl? other) => string.CompareOrdinal(Text, other?.Text);

    public override string ToString() => Text;

    /// <summary>Parses a comma-separated list; the result is sorted and has no duplicates.</summary>
    /// <exception cref="FlagValueException">A URL is invalid. The message is etcd's text for the first one.</exception>
    public static IReadOnlyList<EtcdUrl> ParseList(string text)
    {
        var urls = new List<EtcdUrl>();
        foreach (var part in text.Split(','))
        {
            urls.Add(Parse(part.Trim()));
        }

        urls.Sort();
        return [.. urls.Distinct()];
    }

    public static EtcdUrl Parse(string text)
    {
        var url = GoUrl.Split(text);
        if (url.Scheme.Length == 0)
        {
            throw new FlagValueException(SchemelessError(text));
        }

        if (url.AddressFault is { } fault)
        {
            throw new FlagValueException($"parse \"{text}\": {fault}");
        }

        var normalized = $"{url.Scheme}://{url.Remainder}";
        if (url.IsUnix)
        {
            return new EtcdUrl(url.Scheme, url.Remainder, 0, normalized);
        }

        if (url.Scheme is not ("http" or "https"))
        {
            throw new FlagValueException($"URL scheme must be http, https, unix, or unixs: {text}");
        }

        if (url is not { HasHostAndPort: true, PortNumber: { } port })
        {
            throw new FlagValueException($"URL address does not have the form \"host:port\": {text}");
        }

        return url.Path.Length == 0
            ? new EtcdUrl(url.Scheme, url.HostName, port, normalized)
            : throw new FlagValueException($"URL must not contain a path: {text}");
    }

    // Go's url.Parse gives these texts for input without "scheme://".
    private static string SchemelessError(string text)
    {
        var colon = text.IndexOf(':');
        if (colon > 0 && !char.IsAsciiLetter(text[0]))
        {
            return $"parse \"{text}\": first path segment in URL cannot contain colon";
        }

        return colon == 0
            ? $"parse \"{text}\": missing protocol scheme"
            : $"URL scheme must be http, https, unix, or unixs: {text}";
    }
}
