using Google.Protobuf;
using Netcd.Api.Access;
using Netcd.Api.Errors;
using Netcd.Api.Inner;
using Netcd.Api.Wire;
using Netcd.Grpc;

namespace Netcd.Api.Calls;

/// <summary>
/// A method with one request and one response that may take as long as the caller is willing to wait, and that must
/// undo its changes if the caller cancels. To the transport it is a stream, because only streams are notified when they
/// end. On the wire there is no difference.
/// </summary>
internal abstract class WaitingMethod<TRequest> : IStreamHandler
    where TRequest : class, IMessage<TRequest>
{
    private readonly InnerMethods _inner;
    private readonly MessageParser<TRequest> _parser;

    protected WaitingMethod(
        ApiContext api,
        InnerMethods inner,
        Rpc rpc,
        MessageShape shape,
        MessageParser<TRequest> parser)
    {
        Api = api;
        _inner = inner;
        Shape = shape;
        _parser = parser;
        var (service, name) = RpcTraits.NameOf(rpc);
        Method = new Method(service, name, this, clientStreaming: false, serverStreaming: false);
        Counters = api.Metrics.AddMethod("unary", service, name);
    }

    public Method Method { get; }

    public ApiContext Api { get; }

    public MethodCounters Counters { get; }

    public MessageShape Shape { get; }

    public IStreamCall Open(in CallHead head, StreamOut output) =>
        new WaitingCall<TRequest>(
            this,
            output,
            new InnerCaller(_inner, head),
            Api.Gate.Check(head, servesLearner: false, isStream: false),
            new CancellationTokenSource());

    public TRequest Parse(ReadOnlySpan<byte> message) => _parser.ParseFrom(message);

    /// <summary>Does the method's work for a caller who may cancel it.</summary>
    /// <exception cref="InnerCallException">The work was rejected.</exception>
    public abstract Task<IMessage> RunAsync(TRequest request, InnerCaller caller, CancellationToken cancellation);

    /// <summary>
    /// Returns the status for the caller after an inner call was rejected. In etcd these methods use the client
    /// library, which converts known statuses to plain errors and loses their code (toErr in client/v3).
    /// </summary>
    public static Status Outward(Status inner) =>
        inner.Message.StartsWith("etcdserver: ", StringComparison.Ordinal)
            ? ErrorTable.Plain(inner.Message)
            : inner;
}
