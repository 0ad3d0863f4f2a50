using Netcd.Base;

namespace Netcd.Peer.Snapshots;

/// <summary>
/// Lets only one snapshot be received at a time: that of the newest term. A leader that hangs while it sends one must
/// not prevent the next leader from sending its own. Thread safe.
/// </summary>
/// <remarks>An incomplete file never gets its name, and its sender is told of the failure.</remarks>
internal sealed class SnapshotTurns
{
    private readonly Lock _gate = new();
    private SnapshotTurn? _latest;

    /// <summary>
    /// Stops the current transfer, waits until it has ended, and returns the turn. Null if the current transfer comes
    /// from a newer term. One from the same term is also stopped, because its sender has given it up.
    /// </summary>
    public async Task<SnapshotTurn?> NextAsync(Term term, CancellationToken aborted)
    {
        SnapshotTurn? before;
        SnapshotTurn turn;
        lock (_gate)
        {
            before = _latest;
            if (before is not null && before.Term > term)
            {
                return null;
            }

            turn = new SnapshotTurn(term, aborted);
            _latest = turn;
        }

        if (before is not null)
        {
            await before.TakeAsync();
        }

        return turn;
    }

    /// <summary>Removes a turn that has ended.</summary>
    public void Return(SnapshotTurn turn)
    {
        turn.Dispose();
        lock (_gate)
        {
            _latest = ReferenceEquals(_latest, turn) ? null : _latest;
        }
    }
}
