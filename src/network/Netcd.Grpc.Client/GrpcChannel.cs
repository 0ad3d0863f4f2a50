using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Google.Protobuf;
using Netcd.Grpc.Dialing;
using Netcd.Grpc.Wire;
using Netcd.Tls.Dialing;

namespace Netcd.Grpc.Client;

/// <summary>
/// Calls a gRPC server over HTTP/2 with the framework's <see cref="SocketsHttpHandler"/>, with TLS or in plaintext
/// (prior knowledge). Thread safe. Connections are opened when they are first needed.
/// </summary>
public sealed class GrpcChannel : IDisposable
{
    private const int PrefixBytes = FrameReader.PrefixBytes;

    // Number of bytes that the server may send before it has to wait for us. With this much, a backup or a long list
    // arrives at the speed of the network from its first byte on.
    private const int StreamWindowBytes = 1 << 20;

    // Number of bytes to read from a connection at once while a long response arrives.
    private const int AheadBytes = 256 << 10;

    private readonly HttpMessageInvoker _invoker;
    private readonly bool _hasOwnTls;
    private readonly Uri _address;
    private readonly GrpcChannelOptions _options;
    private readonly ChannelConnections _connections;

    /// <param name="address"><c>http://host:port</c> or <c>https://host:port</c>.</param>
    /// <param name="tls">Client certificate and trusted CAs for https; null for the system's defaults.</param>
    public GrpcChannel(Uri address, SslClientAuthenticationOptions? tls = null)
        : this(address, new GrpcChannelOptions { Tls = tls })
    {
    }

    /// <param name="address">The server's address, as <c>http://host:port</c> or <c>https://host:port</c>.</param>
    /// <param name="options">Connection options.</param>
    public GrpcChannel(Uri address, GrpcChannelOptions options)
    {
        _hasOwnTls = address.Scheme == Uri.UriSchemeHttps && options.Tls is null;
        _address = _hasOwnTls ? SecureWebHandler.WithoutTls(address) : address;
        _options = options;
        _connections = new ChannelConnections(_address, options.Authority, SendAsync);
        var handler = new SocketsHttpHandler
        {
            EnableMultipleHttp2Connections = true,
            UseProxy = false,

            // A proxy passes on tokens with any bytes. A local refusal would look like a lost connection.
            RequestHeaderEncodingSelector = static (_, _) => Encoding.Latin1,
            AutomaticDecompression = DecompressionMethods.None,
            InitialHttp2StreamWindowSize = StreamWindowBytes,
            PlaintextStreamFilter = (context, _) => new ValueTask<Stream>(
                new ReadAheadStream(_connections.Greet(context.PlaintextStream), AheadBytes)),
        };
        if (options.Tls is { } tls)
        {
            handler.SslOptions = tls;
        }

        handler.ConnectCallback = OpenAsync;
        if (options.ConnectTimeout is { } connectTimeout)
        {
            handler.ConnectTimeout = connectTimeout;
        }

        if (options.KeepAliveTime is { } keepAliveTime)
        {
            handler.KeepAlivePingPolicy = options.PingsIdleConnections
                ? HttpKeepAlivePingPolicy.Always
                : HttpKeepAlivePingPolicy.WithActiveRequests;
            handler.KeepAlivePingDelay = keepAliveTime;
            handler.KeepAlivePingTimeout = options.KeepAliveTimeout;
        }

        _invoker = new HttpMessageInvoker(handler);
    }

    /// <summary>Whether there is a connection on which the server has answered.</summary>
    public bool IsConnected => _connections.IsConnected;

    /// <summary>Opens a connection if there is none, and waits until the server has answered on it.</summary>
    /// <exception cref="GrpcException">Connecting failed. <see cref="GrpcException.IsUnsent"/> is true.</exception>
    public Task ConnectAsync() => _connections.ConnectAsync();

    /// <summary>Makes a unary call.</summary>
    /// <exception cref="GrpcException">The status is not OK, or the response is not a gRPC response.</exception>
    public async Task<TResponse> CallAsync<TResponse>(
        string path, IMessage request, MessageParser<TResponse> parser, CallOptions? options = null,
        CancellationToken cancellationToken = default)
        where TResponse : IMessage<TResponse>
    {
        var bytes = await CallAsync(path, request.ToByteArray(), options, cancellationToken).ConfigureAwait(false);
        return parser.ParseFrom(bytes);
    }

    /// <summary>Makes a unary call with serialized messages.</summary>
    /// <exception cref="GrpcException">The status is not OK, or the response is not a gRPC response.</exception>
    public async Task<byte[]> CallAsync(
        string path, byte[] request, CallOptions? options = null, CancellationToken cancellationToken = default)
    {
        using var content = new ByteArrayContent(Pack(request));
        using var message = NewRequest(path, content, options ?? CallOptions.Default);
        using var response = await SendAsync(message, cancellationToken).ConfigureAwait(false);
        AnswerStatus.ThrowIfNotGrpc(response);
        byte[]? answer = null;
        try
        {
            var body = await response.Content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false);
            await using (body.ConfigureAwait(false))
            {
                while (await FrameReader.ReadAsync(body, _options.ReceiveBytesMax, cancellationToken)
                    .ConfigureAwait(false) is { } part)
                {
                    answer = part;
                }
            }
        }
        catch (IOException problem)
        {
            throw Lost(problem);
        }

        AnswerStatus.ThrowIfFailed(response);
        return answer ?? throw new GrpcException(new Status(StatusCode.Internal, "the response contains no message"));
    }

    /// <summary>Opens a call with streams in both directions. Dispose it to cancel the call.</summary>
    public StreamingCall<TResponse> OpenStream<TResponse>(
        string path, MessageParser<TResponse> parser, CallOptions? options = null)
        where TResponse : IMessage<TResponse>
    {
        var content = new RequestStreamContent();
        var message = NewRequest(path, content, options ?? CallOptions.Default);
        return new StreamingCall<TResponse>(this, message, content, parser);
    }

    public void Dispose() => _invoker.Dispose();

    internal int ReceiveBytesMax => _options.ReceiveBytesMax;

    /// <summary>Adds the prefix to a message. Throws if the message is too long.</summary>
    internal byte[] Pack(ReadOnlySpan<byte> message)
    {
        if (message.Length > _options.SendBytesMax)
        {
            throw new GrpcException(
                new Status(
                    StatusCode.ResourceExhausted,
                    $"trying to send message larger than max ({message.Length} vs. {_options.SendBytesMax})"));
        }

        return Frame(message);
    }

    internal static byte[] Frame(ReadOnlySpan<byte> message)
    {
        var framed = new byte[PrefixBytes + message.Length];
        System.Buffers.Binary.BinaryPrimitives.WriteInt32BigEndian(framed.AsSpan(1), message.Length);
        message.CopyTo(framed.AsSpan(PrefixBytes));
        return framed;
    }

    internal async Task<HttpResponseMessage> SendAsync(HttpRequestMessage message, CancellationToken cancellationToken)
    {
        try
        {
            return await _invoker.SendAsync(message, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception problem) when (problem is HttpRequestException or IOException or SocketException)
        {
            throw Lost(problem);
        }
        catch (OperationCanceledException problem) when (!cancellationToken.IsCancellationRequested)
        {
            // If a connection is lost while the request is still being sent, the framework cancels the sending, and may
            // report the cancellation instead of the loss. After a connect timeout, the inner exception is a
            // TimeoutException.
            throw problem.InnerException is TimeoutException
                ? new GrpcException(new Status(StatusCode.Unavailable, "i/o timeout"), isUnsent: true, problem)
                : Lost(new IOException("the connection was lost", problem));
        }
    }

    /// <summary>Converts a connection error to the exception for the call.</summary>
    internal static GrpcException Lost(Exception problem)
    {
        // The framework lets a bare SocketException out if the peer resets a connection while it is being set up.
        var isUnsent = problem is SocketException or HttpRequestException
        {
            HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError
                or HttpRequestError.SecureConnectionError or HttpRequestError.VersionNegotiationError,
        } || IsUngreeted(problem);
        var reset = problem as HttpProtocolException ?? problem.InnerException as HttpProtocolException;
        return new GrpcException(
            reset is null || ResetStatus.IsOfBrokenConnection(reset)
                ? new Status(StatusCode.Unavailable, TextOf(problem))
                : ResetStatus.Of(reset.ErrorCode),
            isUnsent || (problem is HttpRequestException && reset is not null && ResetStatus.IsUnprocessed(reset)),
            problem);
    }

    private static bool IsUngreeted(Exception? problem)
    {
        while (problem is not (null or NoGreetingException))
        {
            problem = problem.InnerException;
        }

        return problem is not null;
    }

    private static string TextOf(Exception problem) =>
        problem.InnerException is { } inner && inner.Message != problem.Message
            ? $"{problem.Message}: {inner.Message}"
            : problem.Message;

    private static async ValueTask<Stream> ConnectAsync(string path, CancellationToken cancellationToken)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken).ConfigureAwait(false);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private async ValueTask<Stream> OpenAsync(SocketsHttpConnectionContext context, CancellationToken cancellation)
    {
        var connection = _options.UnixPath is { } path
            ? await ConnectAsync(path, cancellation).ConfigureAwait(false)
            : await ProxyTunnel.ConnectAsync(context.DnsEndPoint, _options.Proxy, cancellation).ConfigureAwait(false);
        if (!_hasOwnTls)
        {
            return connection;
        }

        var host = _options.Authority is not { } authority ? _address.IdnHost
            : Uri.TryCreate($"https://{authority}", UriKind.Absolute, out var named) ? named.IdnHost
            : authority;
        return new SecureSchemeStream(await (_options.TlsClient ?? TlsClient.OfSystem)
            .AuthenticateAsync(connection, host, isHttp2: true, cancellation).ConfigureAwait(false));
    }

    private HttpRequestMessage NewRequest(string path, HttpContent content, CallOptions options)
    {
        var message = new HttpRequestMessage(HttpMethod.Post, new Uri(_address, path))
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = content,
        };
        content.Headers.ContentType = new MediaTypeHeaderValue("application/grpc");
        message.Headers.Host = _options.Authority;
        message.Headers.TE.Add(new TransferCodingWithQualityHeaderValue("trailers"));
        if (options.Timeout is { } timeout)
        {
            message.Headers.TryAddWithoutValidation("grpc-timeout", GrpcTimeout.Format(timeout));
        }

        foreach (var (key, value) in options.Metadata)
        {
            message.Headers.TryAddWithoutValidation(key, value);
        }

        return message;
    }
}
