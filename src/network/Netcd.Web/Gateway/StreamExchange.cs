using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Netcd.Base;
using Netcd.Base.Buffers;
using Netcd.Grpc;
using Netcd.Grpc.Server;
using Netcd.Web.Gateway.Json;

namespace Netcd.Web.Gateway;

/// <summary>
/// A streaming call. JSON values arrive one after the other, and each response is sent as a line <c>{"result":...}</c>
/// as soon as it is available (ForwardResponseStream in runtime/handler.go of grpc-gateway).
/// </summary>
internal sealed class StreamExchange(
    JsonGateway gateway, HttpContext context, Route route, Method method, TimeSpan? timeout) : IDisposable
{
    // How long a stopping host waits for calls that only their client ends.
    private static readonly TimeSpan StopGrace = new GrpcLimits().EndlessCallsGrace;

    private readonly StreamOutput _output = new();
    private readonly ProtoJsonWriter _writer = new(escapesHtml: true);
    private readonly PooledBuffer _lines = new();

    // Allows only one call into the handler's object at a time. Taken before the output's lock.
    private readonly Lock _handlerGate = new();
    private IStreamCall? _call;
    private ObservedCall _observed;
    private StatusCode? _code;
    private bool _isClosed;
    private bool _hasAnswered;

    public static async Task RunAsync(
        JsonGateway gateway, HttpContext context, Route route, Method method, TimeSpan? timeout)
    {
        using var exchange = new StreamExchange(gateway, context, route, method, timeout);
        await exchange.RunAsync();
    }

    public void Dispose()
    {
        _writer.Dispose();
        _lines.Dispose();
    }

    // Canceled when the host stops. Only for calls that do not end by themselves.
    private CancellationToken Stopping => method.IsEndless
        ? context.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default
        : default;

    private async Task RunAsync()
    {
        using var expiry = timeout is { } limit
            ? new CancellationTokenSource(limit, gateway.Options.Time)
            : new CancellationTokenSource();
        using var farewell = new CancellationTokenSource();
        await using var stopping = Stopping.UnsafeRegister(
            static source => ((CancellationTokenSource)source!).CancelAfter(StopGrace), // Not null: passed below.
            farewell);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(
            context.RequestAborted, expiry.Token, farewell.Token);
        var reading = Task.CompletedTask;
        var reason = StreamCloseReason.Finished;
        try
        {
            if (method.IsClientStreaming)
            {
                Open();
                reading = ReadAsync(over.Token);
            }
            else if (await ReadOneAsync() is { } refusal)
            {
                await GatewayErrors.AnswerAsync(context, refusal, gateway.Options);
                return;
            }

            await WriteAsync(over.Token);
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            reason = StreamCloseReason.Canceled;
        }
        catch (OperationCanceledException) when (farewell.IsCancellationRequested)
        {
            reason = StreamCloseReason.ConnectionLost;
            context.Abort();
        }
        catch (OperationCanceledException) when (over.IsCancellationRequested)
        {
            reason = StreamCloseReason.DeadlineExceeded;
            await EndAsync(GrpcErrors.DeadlineExceeded);
        }
        finally
        {
            _output.Close();
            await over.CancelAsync();
            await reading;
            Close(reason);
        }
    }

    private void Open()
    {
        var handler = method.Stream;
        Invariant.Check(handler is not null);
        var time = gateway.Options.Time;
        var deadline = timeout is { } limit
            ? time.GetTimestamp() + (long)(limit.TotalSeconds * time.TimestampFrequency)
            : 0;
        var metadata = new GatewayMetadata(context.Request.Headers);
        var head = new CallHead(method, deadline, metadata, JsonGateway.PeerOf(context));
        _observed = new ObservedCall(gateway.Options, head);
        lock (_handlerGate)
        {
            try
            {
                _call = handler.Open(head, _output);
            }
            catch (Exception error)
            {
                _output.Finish(gateway.Options.Fault(error, method));
            }
        }
    }

    /// <summary>For a method with one request: reads it, opens the call and passes the request on.</summary>
    private async ValueTask<Status?> ReadOneAsync()
    {
        using var body = new PooledBuffer();
        using var request = new WireBuilder(gateway.MessageBytesMax);
        var refusal = await gateway.ReadBodyAsync(context, body);
        await JsonGateway.ThreadFor(body.Length);
        refusal ??= JsonRequest.Read(route.Request, body.Span, request, gateway.MessageBytesMax);
        if (refusal is not null)
        {
            return refusal;
        }

        Open();
        Pass(request.Finish());
        Guard(static call => call.OnHalfClose());
        return null;
    }

    /// <summary>
    /// Passes requests on as they arrive. As in Go, the end of the body and an invalid value both end the requests, but
    /// not the call.
    /// </summary>
    private async Task ReadAsync(CancellationToken cancellation)
    {
        try
        {
            await ReadValuesAsync(cancellation);
        }
        catch (OperationCanceledException)
        {
            // The call has ended, and the writing loop reports the status.
            return;
        }
        catch (RefusedBodyException)
        {
            _output.Finish(JsonGateway.TooManyRequests);
            return;
        }
        catch (IOException)
        {
            // The body was cut off, or the client has disconnected and RequestAborted follows.
        }
        catch
        {
            _output.Finish(GrpcErrors.HandlerFailed);
            throw;
        }

        Guard(static call => call.OnHalfClose());
    }

    private async Task ReadValuesAsync(CancellationToken cancellation)
    {
        using var body = new PooledBuffer();
        var scanner = default(GoJsonScanner);
        var scanned = 0;
        while (!_output.IsEnding && scanner.Problem is null)
        {
            if (scanner.TryEnd(body.Span[scanned..], out var used))
            {
                await JsonGateway.ThreadFor(scanned + used);
                if (!TryPass(body.Span[..(scanned + used)]))
                {
                    return;
                }

                body.Drop(scanned + used);
                body.ReturnBudget();
                scanner = default;
                scanned = 0;
                continue;
            }

            scanned += used;
            if (body.Length > gateway.ValueBytesMax)
            {
                _output.Finish(GrpcErrors.MessageTooLarge(body.Length, gateway.MessageBytesMax));
                return;
            }

            await gateway.TakeBudgetAsync(context, body, cancellation);
            var read = scanner.Problem is null ? await JsonGateway.ReadSomeAsync(context, body, cancellation) : 0;
            if (read == 0)
            {
                return;
            }

            body.Advance(read);
        }
    }

    /// <summary>Passes one value on. Returns false if it ends the requests.</summary>
    private bool TryPass(ReadOnlySpan<byte> value)
    {
        using var request = new WireBuilder(gateway.MessageBytesMax);
        if (JsonRequest.Map(route.Request, value, request, gateway.MessageBytesMax) is { } refusal)
        {
            if (request.IsTooLarge)
            {
                _output.Finish(refusal);
            }

            return false;
        }

        Pass(request.Finish());
        return true;
    }

    private void Pass(ReadOnlyMemory<byte> message) => Guard(call => call.OnMessage(message.Span));

    private void Guard(Action<IStreamCall> action)
    {
        lock (_handlerGate)
        {
            try
            {
                if (!_isClosed && !_output.IsEnding && _call is { } call)
                {
                    action(call);
                }
            }
            catch (Exception error)
            {
                _output.Finish(gateway.Options.Fault(error, method));
            }
        }
    }

    private async Task WriteAsync(CancellationToken cancellation)
    {
        while (true)
        {
            if (_output.TryTake(out var end) is { } message)
            {
                await JsonGateway.ThreadFor(message.Length);
                WriteLine(message);
                message.Release();

                // Send each line as one chunk, because some clients read a chunk and expect a complete message
                // (watch.py in python3-etcd3gw).
                await FlushAsync(cancellation);
            }
            else if (end is not null)
            {
                await EndAsync(end);
                return;
            }
            else if (_output.TakeWritable())
            {
                Guard(static call => call.OnWritable());
            }
            else
            {
                await _output.WaitAsync(cancellation);
            }
        }
    }

    private async ValueTask FlushAsync(CancellationToken cancellation)
    {
        if (_lines.Length > 0)
        {
            await context.Response.BodyWriter.WriteAsync(_lines.Memory, cancellation);
            _lines.Drop(_lines.Length);
        }
    }

    private void WriteLine(SharedBytes message)
    {
        if (!_hasAnswered)
        {
            _hasAnswered = true;
            context.Response.ContentType = "application/json";
            context.Response.Headers["Grpc-Metadata-Content-Type"] = "application/grpc";
        }

        var output = new JsonOutput(_lines);
        output.Raw("{\"result\":"u8);
        _writer.Begin(route.Response, message.Memory);
        _writer.TryComplete(output, long.MaxValue);
        output.Raw("}\n"u8);
    }

    // A successful end has no line. If there was no response before it, only the headers of a chunked body are sent.
    private async Task EndAsync(Status end)
    {
        _code = end.Code;
        if (!end.IsOK)
        {
            if (!_hasAnswered)
            {
                context.Response.StatusCode = GatewayErrors.HttpStatusOf(end.Code);
                context.Response.ContentType = "application/json";
            }

            var output = new JsonOutput(_lines);
            output.Raw("{\"error\":"u8);
            GatewayErrors.Write(output, end, escapesHtml: true);
            output.Raw("}\n"u8);
        }

        await FlushAsync(context.RequestAborted);
        await context.Response.StartAsync(context.RequestAborted);
    }

    private void Close(StreamCloseReason reason)
    {
        lock (_handlerGate)
        {
            _isClosed = true;
            _call?.OnClosed(reason);
        }

        _observed.End(method, JsonGateway.PeerOf(context), _code ?? StatusCode.Canceled);
    }
}
