using System.Net;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Netcd.Base;
using Netcd.Grpc.Server.Accepting;
using Netcd.Grpc.Server.Calls;
using Netcd.Grpc.Server.Codec;
using Netcd.Grpc.Server.Web;

namespace Netcd.Grpc.Server;

/// <summary>
/// Serves gRPC, HTTP/2 and HTTP/1.1 on each of its addresses, in plaintext or over TLS. It uses no configuration files
/// and no console; everything comes from <see cref="GrpcHostOptions"/>. Can be started and stopped only once.
/// </summary>
public sealed class GrpcHost : IAsyncDisposable
{
    private readonly GrpcHostOptions _options;
    private readonly KestrelServer _server;
    private readonly List<ListenOptions> _listeners = [];
    private readonly WebApplication _application;
    private readonly CodecServer _codec;
    private readonly TransportFactory _transport;

    public GrpcHost(GrpcHostOptions options)
    {
        _options = options;
        var fault = new HandlerFault(options.Logger, options.Fatal) { Damaged = options.Damaged };
        _application = new WebApplication(options, fault);
        _codec = new CodecServer(options, _application, fault);
        _transport = new TransportFactory(options.Listeners);
        var kestrel = KestrelOptions(options);
        foreach (var listener in options.Listeners)
        {
            AddListener(kestrel, listener);
        }

        _server = new KestrelServer(Options.Create(kestrel), _transport, NullLoggerFactory.Instance);
    }

    /// <summary>
    /// Holds an address until the result is disposed. Holding several at once shows whether they overlap.
    /// </summary>
    /// <exception cref="ListenException">The address is in use or does not belong to this machine.</exception>
    public static IDisposable Reserve(EndPoint endPoint, bool reusesPort) => ListenSocket.Reserve(endPoint, reusesPort);

    /// <summary>
    /// Opens an address for a later host: see <see cref="ListenerOptions.Socket"/>. Clients connect, and wait for it.
    /// </summary>
    /// <exception cref="ListenException">The address is in use or does not belong to this machine.</exception>
    public static System.Net.Sockets.Socket Listen(EndPoint endPoint, bool reusesAddress) =>
        ListenSocket.Listen(endPoint, reusesPort: false, reusesAddress, unsentBytesMax: null);

    /// <summary>
    /// The bound addresses, in the order of the options. They contain the actual port where the options have port 0.
    /// </summary>
    public IReadOnlyList<EndPoint> EndPoints => [.. _listeners.Select(listener => listener.EndPoint)];

    /// <summary>Binds all addresses and starts to serve.</summary>
    /// <exception cref="ListenException">An address is in use or does not belong to this machine.</exception>
    public Task StartAsync(CancellationToken cancellationToken = default) =>
        _server.StartAsync(_application, cancellationToken);

    /// <summary>
    /// Stops listening, tells clients to use another endpoint (GOAWAY), waits for open calls until the token is
    /// canceled, and closes the remaining connections.
    /// </summary>
    public Task StopAsync(CancellationToken cancellationToken = default) => _server.StopAsync(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await StopAsync(new CancellationToken(canceled: true));
        _server.Dispose();
        _transport.Dispose();
        _codec.Dispose();
    }

    private static KestrelServerOptions KestrelOptions(GrpcHostOptions options)
    {
        var limits = options.Limits;
        var kestrel = new KestrelServerOptions
        {
            AddServerHeader = false,
            AllowSynchronousIO = false,
            AllowAlternateSchemes = true,
            RequestHeaderEncodingSelector = static _ => System.Text.Encoding.Latin1,
        };
        kestrel.Limits.MaxRequestBodySize = null;
        kestrel.Limits.MinRequestBodyDataRate = null;
        kestrel.Limits.MinResponseDataRate = null;
        kestrel.Limits.KeepAliveTimeout = limits.HttpIdleTimeout;
        kestrel.Limits.RequestHeadersTimeout = limits.RequestHeadersTimeout;
        kestrel.Limits.MaxRequestHeadersTotalSize = limits.HeaderBytesMax;
        return kestrel;
    }

    private void AddListener(KestrelServerOptions kestrel, ListenerOptions listener)
    {
        var halfOpen = new HalfOpenGate(_options.Limits.HalfOpenConnectionsMax);
        kestrel.Listen(listener.EndPoint, listen =>
        {
            _listeners.Add(listen);
            listen.Protocols = HttpProtocols.Http1;
            listen.Use(next => new ConnectionStarter(
                listener,
                _options.Limits,
                _options.Time,
                _options.Logger,
                halfOpen,
                _codec.ServeAsync,
                next).ServeAsync);
        });
        Invariant.Check(_listeners.Count > 0);
    }
}
