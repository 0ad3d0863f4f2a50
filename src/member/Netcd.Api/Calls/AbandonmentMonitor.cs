using Netcd.Grpc;

namespace Netcd.Api.Calls;

/// <summary>
/// Cancels a token soon after the client of a unary call has given up. The transport does not announce that, so this
/// looks at intervals. For methods that are rarely called.
/// </summary>
internal sealed class AbandonmentMonitor : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(10);

    private readonly CancellationTokenSource _abandoned = new();
    private readonly CallTicket _ticket;
    private readonly ITimer _timer;

    public AbandonmentMonitor(CallTicket ticket, TimeProvider time)
    {
        _ticket = ticket;
        Look();
        _timer = time.CreateTimer(_ => Look(), null, Interval, Interval);
    }

    public CancellationToken Token => _abandoned.Token;

    public async ValueTask DisposeAsync()
    {
        // This waits for a look that is in progress.
        await _timer.DisposeAsync();
        _abandoned.Dispose();
    }

    private void Look()
    {
        if (_ticket.IsAbandoned)
        {
            _abandoned.Cancel();
        }
    }
}
