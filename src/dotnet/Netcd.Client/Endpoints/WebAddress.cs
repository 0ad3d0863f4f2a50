namespace Netcd.Client.Endpoints;

/// <summary>Makes URLs for HTTP requests to an endpoint, for example for its metrics.</summary>
/// <example>
/// <code>
/// var page = WebAddress.Of("10.0.0.1:2379", hasTls: false, "/metrics"); // http://10.0.0.1:2379/metrics
/// </code>
/// </example>
public static class WebAddress
{
    /// <param name="endpoint">An address in the form of <see cref="EtcdClientOptions.Endpoints"/>.</param>
    /// <param name="hasTls">Whether to use https for an address without a scheme.</param>
    /// <param name="path">The path, such as <c>/metrics</c>.</param>
    /// <exception cref="UriFormatException">The endpoint is malformed, or is a Unix socket.</exception>
    public static Uri Of(string endpoint, bool hasTls, string path)
    {
        ArgumentNullException.ThrowIfNull(endpoint);
        var parsed = Endpoint.Parse(endpoint, hasTls);
        return parsed.UnixPath is null
            ? new Uri(parsed.Address, path)
            : throw new UriFormatException($"a Unix socket has no URL: {parsed.Shown}");
    }
}
