using Netcd.Grpc.Counting;

namespace Netcd.Api.Auditing;

/// <summary>Who has made a request.</summary>
/// <param name="User">Null while authentication is off.</param>
/// <param name="Connection">The client's connection.</param>
internal readonly record struct Author(byte[]? User, ConnectionUsage? Connection)
{
    /// <summary>Whether it is the member itself.</summary>
    public bool IsMember { get; init; }
}
