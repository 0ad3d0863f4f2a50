using Netcd.Base;
using Netcd.Grpc;

namespace Netcd.Api.Inner;

/// <summary>The transport's side of a unary call that the API makes to itself.</summary>
internal sealed class InnerCall(CancellationToken abandoned) : ICallOwner, ICallState, IReplySink
{
    private readonly TaskCompletionSource<byte[]> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // The message that the handler writes at once.
    private byte[]? _message;

    public Task<byte[]> Answer => _answer.Task;

    public object Sender { get; private set; } = PeerIdentity.Unknown.Connection;

    public void Invoke(Method method, in CallHead head, ReadOnlySpan<byte> message)
    {
        Invariant.Check(method.Unary is not null);
        Sender = head.Peer.Connection;
        var reply = new ReplyWriter(this);
        var ticket = new CallTicket(this, StreamId: 0, Generation: 0) { State = this };
        var step = method.Unary.Invoke(head, message, ref reply, ticket);
        if (step == CallStep.Done && _message is not null)
        {
            _answer.SetResult(_message);
        }
    }

    public bool IsAbandoned(int streamId) => abandoned.IsCancellationRequested;

    public Span<byte> BeginMessage(int length) => _message = new byte[length];

    public void Error(Status status) => _answer.SetException(new InnerCallException(status));

    public void Source(IReplySource source) => _answer.SetResult(Read(source));

    public void Complete(int streamId, int generation, in Reply reply)
    {
        if (!reply.Status.IsOK)
        {
            Error(reply.Status);
        }
        else if (reply.Source is { } source)
        {
            Source(source);
        }
        else
        {
            _answer.SetResult(reply.Message is { } message ? message.Span.ToArray() : []);
            reply.Message?.Release();
        }
    }

    public void Flush()
    {
        // Each reply is delivered at once, so there is nothing to flush.
    }

    private static byte[] Read(IReplySource source)
    {
        try
        {
            var message = new byte[source.Length];
            var filled = source.Fill(message);
            Invariant.Check(filled == message.Length);
            return message;
        }
        finally
        {
            source.Release();
        }
    }
}
