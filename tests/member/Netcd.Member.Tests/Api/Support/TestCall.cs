using Netcd.Grpc;

namespace Netcd.Api.Tests.Support;

/// <summary>The transport's side of a unary call.</summary>
internal sealed class TestCall : ICallOwner, ICallState, IReplySink
{
    private readonly TaskCompletionSource<CallResult> _result = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private byte[]? _message;
    private CallResult? _queued;

    /// <summary>Whether the handler left the call pending.</summary>
    public bool WasPending { get; private set; }

    /// <summary>Whether the reply to the pending call was read while it was sent.</summary>
    public bool WasStreamed { get; private set; }

    /// <summary>The thread that replied to the pending call.</summary>
    public Thread? AnsweredBy { get; private set; }

    /// <summary>Whether the client has given up.</summary>
    public bool IsOver { get; init; }

    public bool HasLeftShare { get; private set; }

    public PeerIdentity Peer { get; init; } = PeerIdentity.Unknown;

    public Task<CallResult> Result => _result.Task;

    public void Run(Method method, byte[] message, TestMetadata metadata)
    {
        var head = new CallHead(method, 0, metadata, Peer);
        var reply = new ReplyWriter(this);
        var ticket = new CallTicket(this, 1, 1) { State = this };
        WasPending = method.Unary!.Invoke(head, message, ref reply, ticket) == CallStep.Pending;
        if (!WasPending && _message is not null)
        {
            _result.SetResult(new CallResult(Status.OK, _message));
        }
    }

    public bool IsAbandoned(int streamId) => IsOver;

    public Span<byte> BeginMessage(int length)
    {
        Assert.InRange(length, 0, IReplySink.InlineBytesMax);
        _message = new byte[length];

        // Make bytes visible that the handler does not write.
        Array.Fill(_message, (byte)0xEE);
        return _message;
    }

    public void LeaveShare() => HasLeftShare = true;

    public void Error(Status status) => _result.SetResult(new CallResult(status, []));

    public void Source(IReplySource source) => _result.SetResult(new CallResult(Status.OK, Drain(source)));

    public void Complete(int streamId, int generation, in Reply reply)
    {
        Assert.Null(_queued);
        AnsweredBy = Thread.CurrentThread;
        WasStreamed = reply.Source is not null;
        var message = reply.Source is { } source ? Drain(source) : reply.Message?.Span.ToArray() ?? [];
        reply.Message?.Release();
        _queued = new CallResult(reply.Status, message);
    }

    public void Flush()
    {
        if (Interlocked.Exchange(ref _queued, null) is { } result)
        {
            _result.SetResult(result);
        }
    }

    // Reads the source in parts of odd sizes, as with flow control.
    private static byte[] Drain(IReplySource source)
    {
        var message = new byte[source.Length];
        var written = 0;
        for (var size = 1; written < message.Length; size = (size * 7 % 1009) + 1)
        {
            var piece = message.AsSpan(written, Math.Min(size, message.Length - written));
            Assert.Equal(piece.Length, source.Fill(piece));
            written += piece.Length;
        }

        Assert.Equal(0, source.Fill(new byte[10]));
        source.Release();
        return message;
    }
}
