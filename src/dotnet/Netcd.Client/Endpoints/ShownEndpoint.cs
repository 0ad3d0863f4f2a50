using Netcd.Base;

namespace Netcd.Client.Endpoints;

/// <summary>Makes the text of an endpoint safe for a message or a log.</summary>
/// <example>
/// <code>
/// var shown = ShownEndpoint.Of("https://root:secret@10.0.0.1:2379"); // https://***@10.0.0.1:2379
/// </code>
/// </example>
public static class ShownEndpoint
{
    /// <summary>
    /// Returns the endpoint with stars for all that may be a secret: a user before an at sign, a port that is no
    /// number, a query, and the settings of a connection string. The text need not be a valid endpoint.
    /// </summary>
    public static string Of(string endpoint) => EndpointSecrets.Hide(endpoint);
}
