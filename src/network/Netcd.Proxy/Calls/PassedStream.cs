using Google.Protobuf;
using Netcd.Base.Protobuf;
using Netcd.Client;
using Netcd.Grpc;

namespace Netcd.Proxy.Calls;

/// <summary>
/// Passes on a method with one request and many responses. It reads from the member only as fast as the caller reads.
/// </summary>
internal sealed class PassedStream<TRequest, TResponse> : IStreamHandler
    where TRequest : class, IMessage<TRequest>
    where TResponse : class, IMessage<TResponse>
{
    private readonly EtcdClient _client;
    private readonly ProxyMethodCounters _counters;
    private readonly MessageParser<TRequest> _requests;
    private readonly MessageParser<TResponse> _responses;

    public PassedStream(
        EtcdClient client,
        CallCounters counters,
        string service,
        string name,
        MessageParser<TRequest> requests,
        MessageParser<TResponse> responses)
    {
        _client = client;
        _counters = new ProxyMethodCounters(counters, service, name, "server_stream");
        _requests = requests;
        _responses = responses;
        Method = new Method(service, name, this, clientStreaming: false, serverStreaming: true);
    }

    public Method Method { get; }

    public IStreamCall Open(in CallHead head, StreamOut output) =>
        new Call(this, new CallOutput(output, _counters), ForwardedCaller.Of(head), new CancellationTokenSource());

    private sealed class Call(
        PassedStream<TRequest, TResponse> method,
        CallOutput output,
        ForwardedCaller caller,
        CancellationTokenSource over)
        : IStreamCall
    {
        private readonly Lock _lock = new();

        // Set while a message waits for room. Guarded by _lock.
        private TaskCompletionSource? _room;

        public void OnMessage(ReadOnlySpan<byte> message)
        {
            output.Received();
            try
            {
                _ = RunAsync(method._requests.ParseFrom(message));
            }
            catch (InvalidProtocolBufferException problem)
            {
                output.Finish(GrpcErrors.StreamUnmarshal(new ProtoException(problem.Message)));
            }
        }

        public void OnHalfClose()
        {
            // The caller sends only one request.
        }

        public void OnWritable()
        {
            lock (_lock)
            {
                _room?.TrySetResult();
                _room = null;
            }
        }

        public void OnClosed(StreamCloseReason reason)
        {
            output.Closed(reason);
            over.Cancel();
        }

        private async Task RunAsync(TRequest request)
        {
            try
            {
                using var stream = await caller.View(method._client).OpenStreamAsync(
                    method.Method.Path, method._responses, over.Token);
                await stream.WriteAsync(request, over.Token);
                stream.CompleteWriting();
                await foreach (var response in stream.ReadAllAsync(over.Token))
                {
                    await WriteAsync(response.ToByteArray());
                }

                output.Finish(Status.OK);
            }
            catch (Exception problem)
            {
                output.Finish(CallStatus.OfPassed(problem));
            }
        }

        private async Task WriteAsync(byte[] message)
        {
            while (true)
            {
                TaskCompletionSource room;
                lock (_lock)
                {
                    room = _room = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                }

                // If there is room again right after the message was refused, this is noticed, because the task to wait
                // for already exists.
                if (output.TryWrite(message))
                {
                    return;
                }

                await room.Task.WaitAsync(over.Token);
            }
        }
    }
}
