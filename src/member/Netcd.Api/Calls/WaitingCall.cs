using Google.Protobuf;
using Netcd.Api.Errors;
using Netcd.Api.Inner;
using Netcd.Api.Wire;
using Netcd.Grpc;

namespace Netcd.Api.Calls;

/// <summary>A call of a <see cref="WaitingMethod{TRequest}"/>.</summary>
internal sealed class WaitingCall<TRequest>(
    WaitingMethod<TRequest> method,
    StreamOut output,
    InnerCaller caller,
    Status? refusal,
    CancellationTokenSource over) : IStreamCall
    where TRequest : class, IMessage<TRequest>
{
    private bool _isBegun;
    private int _isFinished;

    public void OnMessage(ReadOnlySpan<byte> message)
    {
        // As in etcd, malformed requests are rejected before they are counted.
        if (WireCheck.Of(method.Shape, message).Problem is { } problem)
        {
            output.Finish(ErrorTable.Malformed(problem));
            return;
        }

        _isBegun = true;
        method.Counters.Started.Increment();
        method.Api.Metrics.ReceivedBytes.Add(message.Length);
        if (refusal is not null)
        {
            Finish(refusal);
            return;
        }

        _ = RunAsync(method.Parse(CanonicalForm.Of(method.Shape, message, keepsUnknown: false)));
    }

    public void OnHalfClose()
    {
        // The client sends only one request.
    }

    public void OnWritable()
    {
        // An empty stream always accepts one message.
    }

    public void OnClosed(StreamCloseReason reason)
    {
        if (_isBegun && TryFinish())
        {
            var code = reason == StreamCloseReason.DeadlineExceeded ? StatusCode.DeadlineExceeded : StatusCode.Canceled;
            method.Counters.Handled(code).Increment();
        }

        // This only wakes the waiting work, which continues on another thread.
        over.Cancel();
    }

    private async Task RunAsync(TRequest request)
    {
        try
        {
            Answer(await method.RunAsync(request, caller, over.Token));
        }
        catch (InnerCallException refused)
        {
            Finish(WaitingMethod<TRequest>.Outward(refused.Status));
        }
        catch (OperationCanceledException) when (over.IsCancellationRequested)
        {
            // The caller has already ended the call.
        }
        catch (Exception error)
        {
            Finish(method.Api.Faults.Answer(error, method.Method));
        }
    }

    private void Answer(IMessage response)
    {
        if (!TryFinish())
        {
            return;
        }

        var message = response.ToByteArray();
        method.Counters.Handled(StatusCode.OK).Increment();
        method.Api.Metrics.SentBytes.Add(message.Length);
        output.TryWrite(message, body: null);
        output.Finish(Status.OK);
    }

    private void Finish(Status status)
    {
        if (TryFinish())
        {
            method.Counters.Handled(status.Code).Increment();
            output.Finish(status);
        }
    }

    private bool TryFinish() => Interlocked.Exchange(ref _isFinished, 1) == 0;
}
