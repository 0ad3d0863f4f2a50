using Netcd.Base.Buffers;
using Netcd.Grpc;

namespace Netcd.Proxy.Calls;

/// <summary>
/// The response side of a call, which counts messages and results. Thread safe, like <see cref="StreamOut"/>.
/// </summary>
internal sealed class CallOutput
{
    private readonly StreamOut _output;
    private readonly ProxyMethodCounters _counters;
    private int _isEnded;

    public CallOutput(StreamOut output, ProxyMethodCounters counters)
    {
        _output = output;
        _counters = counters;
        counters.Started();
    }

    /// <inheritdoc cref="PeerIdentity.Connection"/>
    public object Connection { get; init; } = PeerIdentity.Unknown.Connection;

    /// <inheritdoc cref="StreamOut.TryWrite(ReadOnlySpan{byte}, SharedBytes?)"/>
    public bool TryWrite(ReadOnlySpan<byte> head, SharedBytes? body = null)
    {
        if (!_output.TryWrite(head, body))
        {
            return false;
        }

        _counters.Sent();
        return true;
    }

    public void Received() => _counters.Received();

    public void Finish(Status status)
    {
        End(status.Code);
        _output.Finish(status);
    }

    /// <summary>Called by the transport when the call has ended.</summary>
    public void Closed(StreamCloseReason reason)
    {
        if (reason != StreamCloseReason.Finished)
        {
            End(reason == StreamCloseReason.DeadlineExceeded ? StatusCode.DeadlineExceeded : StatusCode.Canceled);
        }
    }

    private void End(StatusCode code)
    {
        if (Interlocked.Exchange(ref _isEnded, 1) == 0)
        {
            _counters.Handled(code);
        }
    }
}
