using Netcd.Base;
using Netcd.Base.GoSyntax;

namespace Netcd.Client.Endpoints;

/// <summary>
/// An endpoint address, parsed in the same way as etcd's client does (client/v3/internal/endpoint). The server name is
/// the host, or the last segment of a Unix socket's path.
/// </summary>
internal sealed record Endpoint(string Text, Uri Address, string ServerName, bool IsTls, string? UnixPath)
{
    /// <summary>The text for messages.</summary>
    public string Shown { get; } = ShownEndpoint.Of(Text);

    public bool MayHaveSecret => Shown != Text;

    public static bool IsUnix(string text) =>
        text.StartsWith("unix:", StringComparison.Ordinal) || text.StartsWith("unixs:", StringComparison.Ordinal);

    /// <exception cref="UriFormatException">The endpoint is malformed.</exception>
    public static Endpoint Parse(string text, bool hasTls)
    {
        if (IsUnix(text))
        {
            return ParseUnix(text, hasTls);
        }

        var url = GoUrl.Split(text);
        var isTls = url.Scheme switch
        {
            "https" => true,
            "http" => false,
            _ => hasTls,
        };

        // After a scheme, a path is ignored. Without a scheme it counts as part of the address and makes it invalid.
        if (url is not ({ Scheme: "http" or "https" } or { Scheme: "", Path: "" })
            || EndpointSecrets.CutsAddress(text)
            || !GoUrl.TryParse($"{(isTls ? "https" : "http")}://{Dialled(url)}", out var address)
            || address.Host.Length == 0)
        {
            throw Malformed(text, "");
        }

        // The port is required; 80 and 443 are not used as defaults.
        if (url.Port is null)
        {
            throw Malformed(text, " (missing port in address)");
        }

        return new Endpoint(text, address, address.DnsSafeHost, isTls, null);
    }

    // Members may listen on a wildcard address. For a client, that means the local machine.
    private static string Dialled(UrlParts url) =>
        url is { Host: "" or "0.0.0.0" or "[0.0.0.0]" or "[::]", Port: { } port } ? $"localhost:{port}" : url.Address;

    private static Endpoint ParseUnix(string text, bool hasTls)
    {
        var colon = text.IndexOf(':');
        var isTls = text[..colon] == "unixs" || hasTls;
        var path = text[(colon + 1)..];
        if (path.StartsWith("//", StringComparison.Ordinal))
        {
            path = path[2..];
        }

        if (path.Length == 0)
        {
            throw Malformed(text, "");
        }

        // A port after the name, as in unix://localhost:2379, is part of the file name but not of the server name.
        var name = Path.GetFileName(path);
        var port = name.IndexOf(':');
        var serverName = port > 0 ? name[..port] : name;
        return new Endpoint(text, new Uri(isTls ? "https://localhost" : "http://localhost"), serverName, isTls, path);
    }

    private static UriFormatException Malformed(string text, string reason) =>
        new($"malformed endpoint: {ShownEndpoint.Of(text)}{reason}");
}
