using Netcd.Base;

namespace Netcd.Peer.Snapshots;

/// <summary>
/// The right of one snapshot to be received, until it is complete or a newer leader sends another one. Thread safe.
/// </summary>
/// <param name="term">The sender's term.</param>
/// <param name="aborted">Cancelled when the request ends.</param>
internal sealed class SnapshotTurn(Term term, CancellationToken aborted) : IDisposable
{
    private readonly CancellationTokenSource _stop = CancellationTokenSource.CreateLinkedTokenSource(aborted);
    private readonly TaskCompletionSource _over = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _gate = new();
    private bool _isOver;

    public Term Term { get; } = term;

    /// <summary>Cancelled when the request ends, or when another snapshot takes the turn.</summary>
    public CancellationToken Stopped => _stop.Token;

    /// <summary>Whether another snapshot has taken the turn.</summary>
    public bool IsTaken { get; private set; }

    /// <summary>Ends the turn, so that the next snapshot need not wait any longer.</summary>
    public void End()
    {
        lock (_gate)
        {
            _isOver = true;
        }

        _over.TrySetResult();
    }

    /// <summary>Stops the transfer and waits until it has closed its file.</summary>
    public async Task TakeAsync()
    {
        Task stopping;
        lock (_gate)
        {
            if (_isOver)
            {
                return;
            }

            IsTaken = true;
            stopping = _stop.CancelAsync();
        }

        await stopping;
        await _over.Task;
    }

    public void Dispose()
    {
        End();
        _stop.Dispose();
    }
}
