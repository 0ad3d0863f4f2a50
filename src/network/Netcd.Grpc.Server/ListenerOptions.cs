using System.Net;
using Netcd.Grpc.Server.Usage;
using Netcd.Tls.Serving;
using Netcd.Tls.Trust;

namespace Netcd.Grpc.Server;

/// <summary>An address to listen on, with its options.</summary>
public sealed record ListenerOptions
{
    /// <summary>
    /// An <see cref="IPEndPoint"/>, whose port may be 0 to let the system choose one, or a <see
    /// cref="System.Net.Sockets.UnixDomainSocketEndPoint"/>.
    /// </summary>
    public required EndPoint EndPoint { get; init; }

    /// <summary>The result of <see cref="GrpcHost.Listen"/> for that address; null to let the host bind it.</summary>
    public System.Net.Sockets.Socket? Socket { get; init; }

    /// <summary>The TLS configuration; null for plaintext. Listeners may share it.</summary>
    public TlsServer? Tls { get; init; }

    /// <summary>Checks that a client's certificate is valid for its address; null for no check.</summary>
    public ClientSan? ClientSan { get; init; }

    /// <summary>
    /// Whether to accept plaintext clients on the same port as <see cref="Tls"/>, for an address with both an http and
    /// an https URL.
    /// </summary>
    public bool AllowsPlaintext { get; init; }

    /// <summary>
    /// Whether to serve gRPC. If false, gRPC calls get HTTP 404 (for <c>--listen-client-http-urls</c>, metrics, peers).
    /// </summary>
    public bool ServesGrpc { get; init; } = true;

    /// <summary>
    /// Whether to serve other requests than gRPC. If false, they get HTTP 415 (for client URLs that only serve gRPC,
    /// next to <c>--listen-client-http-urls</c>).
    /// </summary>
    public bool ServesWeb { get; init; } = true;

    /// <summary>
    /// Whether new connections may use HTTP/2; null for always. They get no answer until it is known, and are reset if
    /// it is false. gRPC clients keep sending calls to a server that refuses them, but avoid one that has not answered
    /// their preface. Until it is true, clients that offer both in ALPN get HTTP/1.1, and those that offer only HTTP/2
    /// get no answer to their hello.
    /// </summary>
    public Task<bool>? AdmitsHttp2 { get; init; }

    /// <summary>Answers the web requests of this listener, instead of <see cref="GrpcHostOptions.Web"/>.</summary>
    public Microsoft.AspNetCore.Http.RequestDelegate? Web { get; init; }

    /// <summary>
    /// SO_REUSEPORT: whether several sockets may listen on the address, including those of other processes.
    /// </summary>
    public bool ReusesPort { get; init; }

    /// <summary>SO_REUSEADDR: whether the address may be bound while old connections to it are still closing.</summary>
    public bool ReusesAddress { get; init; }

    /// <summary>
    /// Maximum number of unsent bytes in a connection's system buffer; null for the system's default, which is several
    /// megabytes. With a small buffer, a completed write shows that the other side is receiving.
    /// </summary>
    public int? UnsentBytesMax { get; init; }

    /// <summary>Limits the number of connections served at once; null for no limit. Listeners may share it.</summary>
    public ConnectionSlots? Slots { get; init; }

    /// <summary>Lists the open connections; null if nobody asks. Listeners may share it.</summary>
    public OpenConnections? Connections { get; init; }

    /// <summary>The name of this endpoint in the log line for a rejected handshake: "client" or "peer".</summary>
    public string Kind { get; init; } = "client";
}
