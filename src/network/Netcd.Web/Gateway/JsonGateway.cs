using System.Net;
using Microsoft.AspNetCore.Http;
using Netcd.Base;
using Netcd.Grpc;
using Netcd.Grpc.Server;
using Netcd.Web.Gateway.Sockets;

namespace Netcd.Web.Gateway;

/// <summary>
/// The v3 API for clients that send JSON over HTTP. It converts requests and responses and calls the handlers of the
/// gRPC methods, so that all checks, metrics and errors are the same. Upstream: grpc-gateway v2, as configured in
/// server/embed/serve.go.
/// </summary>
public sealed class JsonGateway(MethodTable methods, JsonGatewayOptions options)
{
    internal static readonly Status TooManyRequests =
        new(StatusCode.ResourceExhausted, "etcdserver: too many requests");

    // Shorter bodies need no share of the budget, and no worker.
    private const int LongBodyBytes = 64 * 1024;

    private readonly BodyBudget _budget = new(WebLimits.LongBodiesBytes, options.Time);

    // Created at the first request, because most members never get one.
    private readonly Lazy<Routes> _routes = new(() => new Routes(methods));

    internal JsonGatewayOptions Options => options;

    /// <summary>All paths that the gateway serves.</summary>
    public IEnumerable<string> Paths => _routes.Value.All.Keys;

    /// <summary>Maximum length of a request message, as on a gRPC connection.</summary>
    internal int MessageBytesMax => options.MaxRequestBytes + FlagDefaults.MessageOverheadBytes;

    /// <summary>Maximum length of the JSON value for one message.</summary>
    internal int ValueBytesMax => MessageBytesMax > int.MaxValue / WebLimits.JsonBytesPerMessageByte
        ? int.MaxValue
        : MessageBytesMax * WebLimits.JsonBytesPerMessageByte;

    /// <summary>
    /// Answers a request whose path begins with <c>/v3/</c>, over HTTP or, if the client requests it, over a WebSocket.
    /// </summary>
    public Task AnswerAsync(HttpContext context, string path) => SocketHandshake.IsAsked(context.Request)
        ? SocketExchange.RunAsync(
            this, context, path, takesMany: _routes.Value.Find(path)?.Method?.IsClientStreaming == true)
        : HandleAsync(context, path);

    /// <summary>Answers a request over HTTP.</summary>
    internal Task HandleAsync(HttpContext context, string path)
    {
        if (_routes.Value.Find(path) is not { } route)
        {
            return GatewayErrors.AnswerAsync(context, GatewayErrors.NotFound);
        }

        if (!IsPost(context.Request))
        {
            return GatewayErrors.AnswerAsync(context, GatewayErrors.MethodNotAllowed);
        }

        var timeoutText = context.Request.Headers["Grpc-Timeout"].ToString();
        if (!GatewayTimeout.TryParse(timeoutText, out var timeout))
        {
            return GatewayErrors.AnswerAsync(context, Invalid($"invalid grpc-timeout: {timeoutText}"), options);
        }

        if (GatewayMetadata.FindProblem(context.Request.Headers) is { } problem)
        {
            return GatewayErrors.AnswerAsync(context, Invalid(problem), options);
        }

        if (route.Method is not { } method)
        {
            return GatewayErrors.AnswerAsync(context, methods.Unimplemented(route.MethodPath), options);
        }

        // For a streaming call, Go checks the time before it opens the stream; for other calls, after it has read the
        // request.
        if (method.IsClientStreaming && timeout <= TimeSpan.Zero)
        {
            return GatewayErrors.AnswerAsync(context, GrpcErrors.DeadlineExceeded, options);
        }

        return method.IsServerStreaming
            ? StreamExchange.RunAsync(this, context, route, method, timeout)
            : UnaryExchange.RunAsync(this, context, route, method, timeout);
    }

    internal static Status Invalid(string problem) => new(StatusCode.InvalidArgument, problem);

    /// <summary>Await this before converting a message. A long one is converted by a worker.</summary>
    internal static Workers ThreadFor(int bytes) => bytes > LongBodyBytes ? Workers.Web : Workers.None;

    /// <summary>Reads a body to its end. Returns null, or the reason why it is rejected.</summary>
    internal async ValueTask<Status?> ReadBodyAsync(HttpContext context, PooledBuffer body)
    {
        try
        {
            return await TryReadBodyAsync(context, body)
                ? null
                : GrpcErrors.MessageTooLarge(context.Request.ContentLength ?? body.Length, MessageBytesMax);
        }
        catch (IOException broken) when (IsClientsMistake(broken))
        {
            return Invalid(TextOf(broken));
        }
        catch (RefusedBodyException)
        {
            // The rest of the body is not read, so the connection cannot be used for another request.
            context.Response.Headers.Connection = "close";
            return TooManyRequests;
        }
    }

    /// <summary>Waits for a share of the budget once a body has become long.</summary>
    /// <exception cref="RefusedBodyException">Too many requests are waiting.</exception>
    internal async ValueTask TakeBudgetAsync(HttpContext context, PooledBuffer body, CancellationToken cancellation)
    {
        if (body.Length <= LongBodyBytes || body.Share is not null)
        {
            return;
        }

        var bytes = Math.Min(context.Request.ContentLength ?? ValueBytesMax, ValueBytesMax);
        if (!await body.TryTakeBudgetAsync(_budget, Math.Min(bytes, WebLimits.LongBodiesBytes), cancellation))
        {
            throw new RefusedBodyException();
        }
    }

    /// <summary>Reads the next bytes of a body. Returns zero at its end.</summary>
    /// <exception cref="RefusedBodyException">The body is too slow, and other requests are waiting for its
    /// share.</exception>
    internal static async ValueTask<int> ReadSomeAsync(
        HttpContext context, PooledBuffer body, CancellationToken cancellation)
    {
        var share = body.Share;
        try
        {
            return await context.Request.Body.ReadAsync(body.GetMemory(1), share?.Token ?? cancellation);
        }
        catch (OperationCanceledException) when (share is { IsEvicted: true } && !cancellation.IsCancellationRequested)
        {
            throw new RefusedBodyException();
        }
    }

    private async ValueTask<bool> TryReadBodyAsync(HttpContext context, PooledBuffer body)
    {
        var declared = context.Request.ContentLength;
        while (declared is null || declared <= ValueBytesMax)
        {
            var read = await ReadSomeAsync(context, body, context.RequestAborted);
            if (read == 0)
            {
                return true;
            }

            body.Advance(read);
            if (body.Length > ValueBytesMax)
            {
                return false;
            }

            if (declared is not null && body.Length == declared)
            {
                return true;
            }

            await TakeBudgetAsync(context, body, context.RequestAborted);
            if (body.Share is not null && declared is { } length)
            {
                body.GetMemory((int)length - body.Length);
            }
        }

        return false;
    }

    // If the length of a chunk is too large for an integer, Kestrel throws another exception.
    private static bool IsClientsMistake(IOException broken) =>
        broken is BadHttpRequestException { StatusCode: StatusCodes.Status400BadRequest }
            or { InnerException: OverflowException };

    // Most of these texts are about the size of a chunk (net/http/internal/chunked.go).
    private static string TextOf(IOException broken) =>
        broken.InnerException is OverflowException ? "http chunk length too large"
        : broken.Message.Contains("end of request", StringComparison.Ordinal) ? "unexpected EOF"
        : broken.Message.Contains("suffix", StringComparison.Ordinal) ? "malformed chunked encoding"
        : "invalid byte in chunk length";

    // In Go, the gateway is itself a client of the server, so the name in the real client's certificate is not used.
    internal static PeerIdentity PeerOf(HttpContext context)
    {
        var peer = context.Features.Get<PeerIdentity>() ?? new PeerIdentity(null, null, "");
        if (peer.RemoteEndPoint is null && context.Connection.RemoteIpAddress is { } address)
        {
            peer = peer with { RemoteEndPoint = new IPEndPoint(address, context.Connection.RemotePort) };
        }

        return peer.Certificate is null ? peer : peer with { Certificate = null, CommonName = "" };
    }

    private static bool IsPost(HttpRequest request)
    {
        // As in Go, the method is case-sensitive: "post" is another method.
        if (request.Method != HttpMethods.Post)
        {
            return false;
        }

        var other = OverridingMethod(request);
        if (other.Length > 0)
        {
            // Go has parsed the body as a form at this point, so nothing of it is left.
            request.Body = Stream.Null;
        }

        return other.Length == 0 || other.Equals("POST", StringComparison.OrdinalIgnoreCase);
    }

    // A form may specify another method, which no route accepts (isPathLengthFallback in runtime/mux.go).
    private static string OverridingMethod(HttpRequest request) =>
        request.ContentType == "application/x-www-form-urlencoded"
            ? request.Headers["X-HTTP-Method-Override"].ToString()
            : "";
}
