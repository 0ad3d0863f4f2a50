using Microsoft.AspNetCore.Http;
using Netcd.Grpc;
using Netcd.Grpc.Server;
using Netcd.Grpc.Server.Accepting;
using Netcd.Web.Gateway.Json;

namespace Netcd.Web.Gateway;

/// <summary>A JSON request with one response.</summary>
internal static class UnaryExchange
{
    // Responses up to this length are built completely, with a Content-Length. Longer ones are sent in parts while they
    // are built.
    private const int WholeBytesMax = 64 * 1024;
    private const int PieceBytes = 32 * 1024;

    // Not null, because the call is passed as the state.
    private static readonly Action<object?> OnExpired =
        static state => ((IPendingCall)state!).Expire(StreamCloseReason.DeadlineExceeded);

    private static readonly Action<object?> OnAborted =
        static state => ((IPendingCall)state!).Expire(StreamCloseReason.Canceled);

    public static async Task RunAsync(
        JsonGateway gateway, HttpContext context, Route route, Method method, TimeSpan? timeout)
    {
        using var request = new WireBuilder(gateway.MessageBytesMax);
        Status? refusal;
        using (var body = new PooledBuffer())
        {
            refusal = await gateway.ReadBodyAsync(context, body);
            await JsonGateway.ThreadFor(body.Length);
            refusal ??= JsonRequest.Read(route.Request, body.Span, request, gateway.MessageBytesMax);
        }

        // Go's gateway first reads the request, and only then checks whether its time is over.
        if (refusal is null && timeout <= TimeSpan.Zero)
        {
            refusal = GrpcErrors.DeadlineExceeded;
        }

        if (refusal is not null)
        {
            await GatewayErrors.AnswerAsync(context, refusal, gateway.Options);
            return;
        }

        using var reply = await CallAsync(gateway, context, method, request.Finish(), timeout);
        if (reply.Error is { } error)
        {
            if (context.Request.IsHttps && !ReferenceEquals(error, GrpcErrors.DeadlineExceeded))
            {
                // Behind TLS, Go's gRPC server runs inside its HTTP server and sends headers before any status.
                context.Response.Headers["Grpc-Metadata-Content-Type"] = "application/grpc";
            }

            await GatewayErrors.AnswerAsync(context, error, gateway.Options);
            return;
        }

        context.Response.ContentType = "application/json";
        context.Response.Headers["Grpc-Metadata-Content-Type"] = "application/grpc";
        try
        {
            if (reply.Source is { Length: > WholeBytesMax } source)
            {
                await WriteLongAsync(context, route.Response, source);
            }
            else
            {
                await JsonGateway.ThreadFor(reply.Message.Length);
                await WriteAsync(context, route.Response, reply);
            }
        }
        catch (ReplyEndedException ended) when (!context.Response.HasStarted)
        {
            await GatewayErrors.AnswerAsync(context, ended.Status, gateway.Options);
        }
    }

    private static async ValueTask<UnaryReply> CallAsync(
        JsonGateway gateway, HttpContext context, Method method, ReadOnlyMemory<byte> message, TimeSpan? timeout)
    {
        IPendingCall call = method.Unary is null ? new StreamedUnaryCall(method) : new GatewayCall(method);
        var deadline = 0L;
        using var expiry = timeout is { } limit ? new CancellationTokenSource(limit, gateway.Options.Time) : null;
        if (timeout is { } span)
        {
            var time = gateway.Options.Time;
            deadline = time.GetTimestamp() + (long)(span.TotalSeconds * time.TimestampFrequency);
        }

        await using var expired = expiry?.Token.UnsafeRegister(OnExpired, call);
        await using var aborted = context.RequestAborted.UnsafeRegister(OnAborted, call);
        await using var left = call is GatewayCall unary && context.Features.Get<ClientEnd>() is { } end
            ? unary.WatchClient(gateway.Options.Time, end.Closed)
            : default;
        var metadata = new GatewayMetadata(context.Request.Headers);
        var peer = JsonGateway.PeerOf(context);
        var observed = new ObservedCall(gateway.Options, new CallHead(method, deadline, metadata, peer));
        UnaryReply reply;
        try
        {
            call.Invoke(message.Span, deadline, metadata, peer);
            reply = await call.Reply;
        }
        catch (Exception error)
        {
            call.Expire(StreamCloseReason.Finished);
            reply = new UnaryReply(gateway.Options.Fault(error, method));
        }

        observed.End(method, peer, message.Span, reply);
        return reply;
    }

    private static async Task WriteAsync(HttpContext context, GatewayMessageShape shape, UnaryReply reply)
    {
        using var body = new PooledBuffer();
        using (var writer = new ProtoJsonWriter(escapesHtml: false))
        {
            if (reply.Source is { } source)
            {
                writer.Begin(shape, source);
            }
            else
            {
                writer.Begin(shape, reply.Message);
            }

            writer.TryComplete(new JsonOutput(body), long.MaxValue);
        }

        context.Response.ContentLength = body.Length;
        await context.Response.Body.WriteAsync(body.Memory, context.RequestAborted);
    }

    private static async Task WriteLongAsync(HttpContext context, GatewayMessageShape shape, IReplySource source)
    {
        using var writer = new ProtoJsonWriter(escapesHtml: false);
        using var piece = new PooledBuffer();
        writer.Begin(shape, source);
        bool isComplete;
        do
        {
            await Workers.Web;
            isComplete = writer.TryComplete(new JsonOutput(piece), PieceBytes);
            await context.Response.Body.WriteAsync(piece.Memory, context.RequestAborted);
            piece.Drop(piece.Length);
        }
        while (!isComplete);
    }
}
