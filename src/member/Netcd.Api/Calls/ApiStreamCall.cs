using Netcd.Api.Access;
using Netcd.Api.Errors;
using Netcd.Api.Wire;
using Netcd.Base.Buffers;
using Netcd.Grpc;
using Netcd.Grpc.Counting;

namespace Netcd.Api.Calls;

/// <summary>
/// Common code of the streaming calls: reading messages, counting, finishing once, and losing the leader.
/// </summary>
internal abstract class ApiStreamCall : IStreamCall, ILeaderDependent
{
    private readonly ApiStreamMethod _method;
    private readonly StreamOut _output;
    private readonly MessageShape _shape;
    private readonly Credentials _credentials;
    private readonly bool _demandsLeader;
    private int _finished;

    // Set while a message waits for its token, and until the next message after that. Used only by the connection's
    // thread.
    private HeldMessages? _held;

    protected ApiStreamCall(ApiStreamMethod method, StreamOut output, MessageShape shape, in CallHead head)
    {
        _method = method;
        _output = output;
        _shape = shape;
        Api = method.Api;
        Usage = head.Peer.Usage;
        _credentials = method.Rule == AccessRule.Open ? Credentials.None : Api.Callers.CredentialsOf(head);
        _demandsLeader = CallGate.DemandsLeader(head);
        if (_demandsLeader)
        {
            Api.LeaderLoss.Add(this);
        }
    }

    public ConnectionUsage Usage { get; }

    protected ApiContext Api { get; }

    /// <summary>Stands for the call's connection in the turns of workers.</summary>
    protected object Sender => Usage;

    public void OnMessage(ReadOnlySpan<byte> message)
    {
        var verdict = Check(message);
        if (verdict.Problem is { } problem)
        {
            // For streams, grpc-go has another text than for unary calls (recv in google.golang.org/grpc rpc_util.go).
            Finish(new Status(StatusCode.Internal, $"grpc: failed to unmarshal the received message: {problem}"));
            return;
        }

        _method.Counters.MessagesReceived.Increment();
        Usage.CountRequest();
        Api.Metrics.ReceivedBytes.Add(message.Length);
        if (!verdict.IsCanonical)
        {
            message = CanonicalForm.Of(_shape, message, keepsUnknown: false);
        }

        if (!(_held is not null && TryHold(message.ToArray()))
            && !(Api.Callers.MustWait(_credentials) && TryPark(message.ToArray())))
        {
            Receive(message);
        }
    }

    public void OnHalfClose()
    {
        if (!TryHold(null))
        {
            ReceiveEnd();
        }
    }

    public abstract void OnWritable();

    public void OnClosed(StreamCloseReason reason)
    {
        if (_demandsLeader)
        {
            Api.LeaderLoss.Remove(this);
        }

        if (Interlocked.Exchange(ref _finished, 1) == 0)
        {
            var code = reason == StreamCloseReason.DeadlineExceeded ? StatusCode.DeadlineExceeded : StatusCode.Canceled;
            _method.Counters.Handled(code).Increment();
        }

        Close();
    }

    public void OnLeaderLost() => Finish(ErrorTable.For(Refusal.NoLeader));

    /// <summary>Checks the bytes of a request.</summary>
    protected virtual WireVerdict Check(ReadOnlySpan<byte> message) => WireCheck.Of(_shape, message);

    /// <summary>Handles a request in its canonical form. The span is valid only during the call.</summary>
    protected abstract void Receive(ReadOnlySpan<byte> message);

    /// <summary>Called when the client has sent its last message. It still reads, and most streams continue.</summary>
    protected virtual void ReceiveEnd()
    {
    }

    /// <summary>
    /// Identifies the caller in the current state, and returns an error if the method's rule forbids the request. Every
    /// request on a stream must call this, and continue only if the result is null.
    /// </summary>
    protected Status? Admit(out CallerIdentity caller) => Api.Callers.Admit(_method.Rule, _credentials, out caller);

    /// <summary>Releases the resources of the call after it has ended.</summary>
    protected abstract void Close();

    /// <inheritdoc cref="StreamOut.TryWrite(ReadOnlySpan{byte}, SharedBytes?)"/>
    protected bool TryWrite(ReadOnlySpan<byte> head, SharedBytes? body)
    {
        var length = head.Length + (body?.Length ?? 0);
        if (!_output.TryWrite(head, body))
        {
            return false;
        }

        _method.Counters.MessagesSent.Increment();
        Api.Metrics.SentBytes.Add(length);
        return true;
    }

    /// <inheritdoc cref="StreamOut.Compresses"/>
    protected bool Compresses => _output.Compresses;

    /// <inheritdoc cref="StreamOut.TryHold"/>
    protected bool TryHold() => _output.TryHold();

    /// <inheritdoc cref="StreamOut.SendHeld"/>
    protected void SendHeld() => _output.SendHeld();

    /// <summary>Ends the call. Any thread may call it; only the first status counts.</summary>
    protected void Finish(Status status)
    {
        if (Interlocked.Exchange(ref _finished, 1) == 0)
        {
            _method.Counters.Handled(status.Code).Increment();
            _output.Finish(status);
        }
    }

    /// <summary>Ends the call after a part of it has thrown outside of the connection's thread.</summary>
    protected void Fail(Exception error) => Finish(Api.Faults.Answer(error, _method.Method));

    /// <summary>Waits for a later part of the call. The call fails if that throws.</summary>
    protected async Task ContinueAsync(Task part)
    {
        try
        {
            await part;
        }
        catch (Exception error)
        {
            Fail(error);
        }
    }

    private bool TryPark(byte[] message)
    {
        var held = new HeldMessages();
        _held = held;
        if (Api.TokenWaits.TryPark(_credentials.Token ?? [], message.Length, () => Resume(message, held)))
        {
            return true;
        }

        _held = null;
        return false;
    }

    private bool TryHold(byte[]? message)
    {
        if (_held is null || !_held.TryAdd(message, out var isFull))
        {
            _held = null;
            return false;
        }

        if (isFull)
        {
            Finish(ErrorTable.For(Refusal.TooManyRequests));
        }

        return true;
    }

    private void Resume(byte[]? message, HeldMessages held)
    {
        do
        {
            try
            {
                if (message is null)
                {
                    ReceiveEnd();
                }
                else if (Volatile.Read(ref _finished) == 0)
                {
                    Receive(message);
                }
            }
            catch (Exception error)
            {
                Fail(error);
            }
        }
        while (held.TryTake(out message));
    }
}
