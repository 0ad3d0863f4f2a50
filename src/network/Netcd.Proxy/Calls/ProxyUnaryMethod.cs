using Netcd.Grpc;

namespace Netcd.Proxy.Calls;

/// <summary>
/// A unary method with an asynchronous implementation. To the transport it is a stream, so that it is notified when the
/// caller cancels. The member must be notified too, because it then gives up locks and campaigns.
/// </summary>
internal sealed class ProxyUnaryMethod : IStreamHandler
{
    private readonly Func<byte[], ForwardedCaller, CancellationToken, ValueTask<byte[]>> _answer;
    private readonly Func<Exception, Status> _statusOf;
    private readonly ProxyMethodCounters _counters;

    /// <param name="counters">Counts all calls.</param>
    /// <param name="service">The service.</param>
    /// <param name="name">The method.</param>
    /// <param name="answer">Produces the response.</param>
    /// <param name="statusOf">Converts the exception of a failed call to a status.</param>
    public ProxyUnaryMethod(
        CallCounters counters,
        string service,
        string name,
        Func<byte[], ForwardedCaller, CancellationToken, ValueTask<byte[]>> answer,
        Func<Exception, Status> statusOf)
    {
        _answer = answer;
        _statusOf = statusOf;
        _counters = new ProxyMethodCounters(counters, service, name, "unary");
        Method = new Method(service, name, this, clientStreaming: false, serverStreaming: false);
    }

    public Method Method { get; }

    public IStreamCall Open(in CallHead head, StreamOut output) =>
        new Call(this, new CallOutput(output, _counters), ForwardedCaller.Of(head), new CancellationTokenSource());

    private sealed class Call(
        ProxyUnaryMethod method, CallOutput output, ForwardedCaller caller, CancellationTokenSource over)
        : IStreamCall
    {
        public void OnMessage(ReadOnlySpan<byte> message)
        {
            output.Received();
            _ = RunAsync(message.ToArray());
        }

        public void OnHalfClose()
        {
            // The caller sends only one request.
        }

        public void OnWritable()
        {
            // An empty stream always accepts one message.
        }

        public void OnClosed(StreamCloseReason reason)
        {
            output.Closed(reason);

            // The cleanup after a long request must not run on the socket thread either.
            _ = over.CancelAsync();
        }

        private async Task RunAsync(byte[] request)
        {
            try
            {
                output.TryWrite(await method._answer(request, caller, over.Token));
                output.Finish(Status.OK);
            }
            catch (Exception problem)
            {
                output.Finish(method._statusOf(problem));
            }
        }
    }
}
