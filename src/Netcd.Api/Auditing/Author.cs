using Netcd.Grpc.Counting;

namespace Netcd.Api.Auditing;

/// <summary>Who has made a request; the member itself by default.</summary>
/// <param name="User">Null while authentication is off.</param>
/// <param name="Connection">The client's connection.</param>
internal readonly record struct Author(byte[]? User, ConnectionUsage? Connection);
