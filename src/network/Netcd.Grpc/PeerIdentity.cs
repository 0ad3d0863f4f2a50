using System.Net;
using System.Security.Cryptography.X509Certificates;
using Netcd.Grpc.Counting;

namespace Netcd.Grpc;

/// <summary>The client at the other end of a connection. All calls of the connection share the object.</summary>
/// <param name="RemoteEndPoint">The client's address; null if the transport has none.</param>
/// <param name="Certificate">The verified client certificate; null without mutual TLS.</param>
/// <param name="CommonName">The common name in the certificate's subject; empty if there is none.</param>
public sealed record PeerIdentity(EndPoint? RemoteEndPoint, X509Certificate2? Certificate, string CommonName)
{
    public static readonly PeerIdentity Unknown = new(null, null, "");

    /// <summary>Stands for the connection where clients take turns. Copies of this record share it.</summary>
    public object Connection => Usage;

    public ConnectionUsage Usage { get; init; } = new();
}
