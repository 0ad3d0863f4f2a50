using System.Buffers;
using System.Globalization;

namespace Netcd.Base.GoSyntax;

/// <summary>The parts that <see cref="GoUrl.Split"/> finds. They need not be valid.</summary>
/// <param name="Scheme">In lower case; empty if the text does not begin with <c>scheme://</c>.</param>
/// <param name="Remainder">All that follows <c>scheme://</c>.</param>
/// <param name="User">The user with the password; null if there is no at sign before the path.</param>
/// <param name="Address">Host and port as they were written.</param>
/// <param name="Path">Begins with a slash, or is empty. It has no query and no fragment.</param>
public sealed record UrlParts(string Scheme, string Remainder, string? User, string Address, string Path)
{
    private static readonly SearchValues<char> NotInHost = SearchValues.Create(" \\^`{|}");

    public bool IsUnix => Scheme is "unix" or "unixs";

    /// <summary>The host as it was written, with its brackets.</summary>
    public string Host => Port is { } port ? Address[..^(port.Length + 1)] : Address;

    /// <summary>The host for dialing: without brackets, and with the zone of an IPv6 address after "%".</summary>
    public string HostName => Host.Trim('[', ']').Replace("%25", "%", StringComparison.Ordinal);

    /// <summary>What follows the last colon outside of brackets; null if there is none.</summary>
    public string? Port =>
        Address.LastIndexOf(':') is var colon && colon > Address.LastIndexOf(']') ? Address[(colon + 1)..] : null;

    /// <summary>
    /// Null unless the port has only digits. Go checks its range only when it listens or dials, so this is 0 for an
    /// empty port, and at most <see cref="int.MaxValue"/>.
    /// </summary>
    public int? PortNumber => Port is not { } port || !port.All(char.IsAsciiDigit) ? null
        : int.TryParse($"0{port}", NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number
        : int.MaxValue;

    /// <summary>Whether Go's net.SplitHostPort accepts the address.</summary>
    public bool HasHostAndPort => Port is not null
        && (Host is ['[', .. var inner, ']'] ? !inner.AsSpan().ContainsAny("[]") : !Host.AsSpan().ContainsAny("[]:"));

    /// <summary>
    /// The error of Go's url.Parse for the address; null if there is none. Any host may stand in brackets, as in older
    /// releases of Go.
    /// </summary>
    public string? AddressFault
    {
        get
        {
            var end = Address.LastIndexOf(']');
            if (Address.StartsWith('[') && end < 0)
            {
                return "missing ']' in host";
            }

            var colon = Address.LastIndexOf(':');
            var port = Address.StartsWith('[') ? Address[(end + 1)..] : colon < 0 ? "" : Address[colon..];
            if (port.Length > 0 && !(port[0] == ':' && port[1..].All(char.IsAsciiDigit)))
            {
                return $"invalid port {GoText.Quote(port)} after host";
            }

            var bad = Address.AsSpan().IndexOfAny(NotInHost);
            return bad < 0 ? null : $"invalid character {GoText.Quote(Address[bad..(bad + 1)])} in host name";
        }
    }
}
