using Netcd.Grpc.Counting;

namespace Netcd.Api.Access;

/// <summary>
/// The credentials of a call, kept for its whole duration, because the user of a stream is looked up again for each
/// request.
/// </summary>
/// <param name="Token">The token; null for none.</param>
/// <param name="CommonName">The common name in the verified client certificate, if it counts as a user name; otherwise
/// null.</param>
internal sealed record Credentials(byte[]? Token, string? CommonName)
{
    public static readonly Credentials None = new(null, null);

    /// <summary>The user of an inner call that has no token; otherwise null.</summary>
    public KnownCaller? Known { get; init; }

    /// <summary>The connection, which remembers the user of a valid token.</summary>
    public ConnectionUsage? Usage { get; init; }
}
