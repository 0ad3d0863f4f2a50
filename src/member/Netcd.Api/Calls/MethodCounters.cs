using Netcd.Base.Metrics;
using Netcd.Grpc;

namespace Netcd.Api.Calls;

/// <summary>The grpc_server_* metrics of one method, as in go-grpc-middleware's prometheus provider.</summary>
internal sealed class MethodCounters
{
    private readonly Counter[] _handled;

    /// <param name="isUnary">
    /// Whether the method is unary. Such a call has one request, and one response if it succeeds, so its messages need
    /// no counters.
    /// </param>
    public MethodCounters(bool isUnary)
    {
        _handled = new Counter[(int)StatusCode.Unauthenticated + 1];
        for (var i = 0; i < _handled.Length; i++)
        {
            _handled[i] = new Counter(isContended: i == (int)StatusCode.OK);
        }

        MessagesReceived = isUnary ? Started : new Counter(isContended: true);
        MessagesSent = isUnary ? Handled(StatusCode.OK) : new Counter(isContended: true);
    }

    public Counter Started { get; } = new(isContended: true);

    /// <summary>Counted by streaming methods. For a unary method it equals <see cref="Started"/>.</summary>
    public Counter MessagesReceived { get; }

    /// <summary>Counted by streaming methods. For a unary method it equals the number of successful calls.</summary>
    public Counter MessagesSent { get; }

    public Counter Handled(StatusCode code) => _handled[(int)code];
}
