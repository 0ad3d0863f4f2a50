namespace Netcd.Grpc.Server.Accepting;

/// <summary>The protocol of a connection.</summary>
internal enum WireProtocol
{
    Closed,
    Tls,
    Http1,
    Http2,
}
