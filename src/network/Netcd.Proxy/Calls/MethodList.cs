using Google.Protobuf;
using Netcd.Base.Protobuf;
using Netcd.Client;
using Netcd.Grpc;
using Netcd.Grpc.Client;

namespace Netcd.Proxy.Calls;

/// <summary>Collects the methods of a proxy.</summary>
internal sealed class MethodList(EtcdClient client, CallCounters counters)
{
    private readonly List<Method> _methods = [];

    public MethodTable ToTable() => new(_methods);

    /// <summary>
    /// Adds a method that is passed on to a member unchanged. It fails at once while no member can be reached, as in
    /// etcd's proxy. All other methods wait for a member as long as the caller does.
    /// </summary>
    /// <param name="service">The service.</param>
    /// <param name="name">The method.</param>
    /// <param name="isRepeatable">Whether the call may be repeated at another member if the first one becomes
    /// unavailable.</param>
    /// <param name="waits">Whether the method waits for a member anyway.</param>
    /// <param name="done">Called after each successful call.</param>
    public void Pass(
        string service, string name, bool isRepeatable = false, bool waits = false, Action? done = null)
    {
        var path = $"/{service}/{name}";
        Add(new ProxyUnaryMethod(counters, service, name, AnswerAsync, CallStatus.OfPassed).Method);

        async ValueTask<byte[]> AnswerAsync(byte[] request, ForwardedCaller caller, CancellationToken cancellation)
        {
            var view = caller.View(client);
            var answer = await (waits ? view : view.WithFailFast())
                .CallAsync(path, request, isRepeatable, cancellation);
            done?.Invoke();
            return answer;
        }
    }

    /// <summary>Adds a method whose stream of responses is passed on unchanged.</summary>
    public void PassStream<TRequest, TResponse>(
        string service, string name, MessageParser<TRequest> requests, MessageParser<TResponse> responses)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse> =>
        Add(new PassedStream<TRequest, TResponse>(client, counters, service, name, requests, responses).Method);

    /// <summary>Adds a method that the proxy answers itself.</summary>
    public void Answer<TRequest>(
        string service,
        string name,
        MessageParser<TRequest> parser,
        Func<TRequest, ForwardedCaller, CancellationToken, ValueTask<byte[]>> answer)
        where TRequest : IMessage<TRequest>
    {
        // As in etcd's proxy, unknown fields do not reach the members.
        var known = parser.WithDiscardUnknownFields(true);
        Add(new ProxyUnaryMethod(
            counters,
            service,
            name,
            (request, caller, cancellation) => answer(Parse(known, request), caller, cancellation),
            CallStatus.OfMade).Method);
    }

    /// <summary>Adds a method that the proxy answers itself with a message.</summary>
    public void Answer<TRequest, TResponse>(
        string service,
        string name,
        MessageParser<TRequest> parser,
        Func<TRequest, ForwardedCaller, CancellationToken, Task<TResponse>> answer)
        where TRequest : IMessage<TRequest>
        where TResponse : IMessage<TResponse> =>
        Answer(service, name, parser, async (request, caller, cancellation) =>
            (await answer(request, caller, cancellation)).ToByteArray());

    /// <summary>Adds a method with streams in both directions.</summary>
    public void Stream(string service, string name, Func<CallOutput, ForwardedCaller, IStreamCall> open) =>
        Add(new ProxyStreamMethod(
            new ProxyMethodCounters(counters, service, name, "bidi_stream"), service, name, open).Method);

    private static TRequest Parse<TRequest>(MessageParser<TRequest> parser, byte[] request)
        where TRequest : IMessage<TRequest>
    {
        try
        {
            return DeepMessage.ParseRequest(parser, request);
        }
        catch (InvalidProtocolBufferException problem)
        {
            var status = GrpcErrors.UnaryUnmarshal(new ProtoException(problem.Message));
            throw new EtcdException(status.Code, status.Message, problem);
        }
    }

    private void Add(Method method) => _methods.Add(method);
}
