using System.Net;
using System.Net.Sockets;
using Netcd.Base;

namespace Netcd.Setup.Plans;

/// <summary>An IP address or a DNS name, in the one spelling that URLs and certificates get.</summary>
public sealed record HostName
{
    private const int NameLengthMax = 253;
    private const int LabelLengthMax = 63;

    private HostName(string text, IPAddress? address) => (Text, Address) = (text, address);

    public string Text { get; }

    /// <summary>Null for a DNS name.</summary>
    public IPAddress? Address { get; }

    public bool IsLoopback => Address is null ? Text == "localhost" : IPAddress.IsLoopback(Address);

    /// <summary>The host as it stands in a URL.</summary>
    public string InUrl => Address?.AddressFamily == AddressFamily.InterNetworkV6 ? $"[{Text}]" : Text;

    /// <exception cref="SetupException">Nobody could connect to such a host.</exception>
    public static HostName Parse(string given)
    {
        var text = given.Trim().ToLowerInvariant();
        text = text is ['[', .. var inner, ']'] ? inner : text;
        if (ParseAddress(text) is { } address)
        {
            return address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any)
                ? throw Refusal(given, "give the address under which the others reach this machine")
                : new HostName(address.ToString(), address);
        }

        text = text.EndsWith('.') ? text[..^1] : text;
        var labels = text.Split('.');
        var problem = text.Contains("://", StringComparison.Ordinal) ? "give the host alone, not a URL"
            : text.Count(':') == 1 || text.Contains("]:", StringComparison.Ordinal)
                ? "leave out the port; --client-port and --peer-port of init set the ports of all members"
            : !text.All(char.IsAscii) ? "write the name in its ASCII form, with xn--"
            : text.Length > NameLengthMax || !labels.All(IsLabel) || labels[^1].All(char.IsAsciiDigit)
                ? "it is neither an IP address nor a DNS name"
            : null;
        return problem is null ? new HostName(text, null) : throw Refusal(given, problem);
    }

    public override string ToString() => Text;

    // The framework also reads "10.1" and "010.0.0.1", which Go refuses, and drops ports and zones.
    private static IPAddress? ParseAddress(string text)
    {
        if (!text.All(static c => char.IsAsciiHexDigit(c) || c is '.' or ':')
            || !IPAddress.TryParse(text, out var read))
        {
            return null;
        }

        return read.IsIPv4MappedToIPv6 ? read.MapToIPv4()
            : read.AddressFamily == AddressFamily.InterNetworkV6 || read.ToString() == text ? read
            : null;
    }

    private static bool IsLabel(string label) =>
        label.Length is > 0 and <= LabelLengthMax && label[0] != '-' && label[^1] != '-'
        && label.All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');

    private static SetupException Refusal(string given, string reason) =>
        new($"\"{VisibleText.Of(given)}\" cannot be a host: {reason}");
}
