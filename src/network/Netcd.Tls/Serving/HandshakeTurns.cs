namespace Netcd.Tls.Serving;

/// <summary>
/// Lets only as many TLS handshakes compute at once as there are processors. After a restart all clients reconnect
/// together. If all handshakes ran at once, all would finish late; in turn, most finish early. Handshakes that have
/// already started go first. Thread safe.
/// </summary>
public sealed class HandshakeTurns(int count)
{
    // Guards all fields below.
    private readonly Lock _gate = new();
    private readonly Queue<TaskCompletionSource> _begun = new();
    private readonly Queue<TaskCompletionSource> _new = new();
    private int _free = count;

    /// <summary>Whether handshakes are waiting for their turn.</summary>
    public bool HasWaiting
    {
        get
        {
            lock (_gate)
            {
                return _begun.Count + _new.Count > 0;
            }
        }
    }

    /// <summary>Waits for the handshake's turn. Call <see cref="Leave"/> afterwards.</summary>
    public Task EnterAsync(bool hasBegun)
    {
        lock (_gate)
        {
            if (_free > 0)
            {
                _free--;
                return Task.CompletedTask;
            }

            var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            (hasBegun ? _begun : _new).Enqueue(turn);
            return turn.Task;
        }
    }

    public void Leave()
    {
        lock (_gate)
        {
            if (_begun.TryDequeue(out var next) || _new.TryDequeue(out next))
            {
                next.SetResult();
            }
            else
            {
                _free++;
            }
        }
    }
}
