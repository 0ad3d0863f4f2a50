using Netcd.Base;
using Netcd.Grpc;

namespace Netcd.Web.Gateway;

/// <summary>The transport's side of a unary call: calls the handler and waits for its reply.</summary>
internal sealed class GatewayCall(Method method) : IPendingCall, IReplySink, ICallOwner, ICallState
{
    private const int StreamId = 1;
    private const int Generation = 1;

    private readonly TaskCompletionSource<UnaryReply> _reply =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    // The reply that the handler gave before it returned: at most one of the three.
    private byte[]? _message;
    private int _length;
    private Status? _error;
    private IReplySource? _source;
    private volatile bool _hasClientLeft;

    public Task<UnaryReply> Reply => _reply.Task;

    public object Sender { get; private set; } = PeerIdentity.Unknown.Connection;

    public void Invoke(ReadOnlySpan<byte> message, long deadline, IMetadata metadata, PeerIdentity peer)
    {
        var handler = method.Unary;
        Invariant.Check(handler is not null);
        Sender = peer.Connection;
        var head = new CallHead(method, deadline, metadata, peer);
        var writer = new ReplyWriter(this);
        var ticket = new CallTicket(this, StreamId, Generation) { State = this };
        var step = handler.Invoke(head, message, ref writer, ticket);
        if (step == CallStep.Done)
        {
            Answer(_error is { } error ? new UnaryReply(error)
                : _source is { } source ? new UnaryReply(source)
                : new UnaryReply(_message ?? [], _length));
        }
    }

    public void Expire(StreamCloseReason reason) => Answer(new UnaryReply(GrpcErrors.DeadlineExceeded));

    public bool IsAbandoned(int streamId) => _hasClientLeft || _reply.Task.IsCompleted;

    /// <summary>
    /// Watches for the end of the client's side of the connection. One that comes with the request is from a client
    /// that waits for the answer, as nc does. A later one means that the client has given up.
    /// </summary>
    public CancellationTokenRegistration WatchClient(TimeProvider time, CancellationToken closed)
    {
        var began = time.GetTimestamp();
        return closed.UnsafeRegister(_ => _hasClientLeft = time.GetElapsedTime(began) > WebLimits.HalfCloseDelay, null);
    }

    public Span<byte> BeginMessage(int length)
    {
        Invariant.Check(length <= IReplySink.InlineBytesMax);
        _message = BodyArrays.Take(length);
        _length = length;
        return _message.AsSpan(0, length);
    }

    public void Error(Status status) => _error = status;

    public void Source(IReplySource source) => _source = source;

    public void Complete(int streamId, int generation, in Reply reply) => Answer(new UnaryReply(reply));

    public void Flush()
    {
        // Each reply is delivered at once, so there is nothing to flush.
    }

    // Only the first reply counts.
    private void Answer(UnaryReply reply)
    {
        if (!_reply.TrySetResult(reply))
        {
            reply.Dispose();
        }
    }
}
