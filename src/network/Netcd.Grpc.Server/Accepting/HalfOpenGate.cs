namespace Netcd.Grpc.Server.Accepting;

/// <summary>
/// Limits the number of connections that have not shown their protocol yet. If there are too many, the oldest is
/// closed, so that clients that connect and stay silent cannot shut out others.
/// </summary>
internal sealed class HalfOpenGate(int limit)
{
    // Guards the list. Its sources are not disposed, because connections leave the list before that.
    private readonly Lock _gate = new();
    private readonly LinkedList<CancellationTokenSource> _waiting = new();

    /// <summary>Adds a connection. <paramref name="patience"/> ends its wait.</summary>
    public LinkedListNode<CancellationTokenSource> Enter(CancellationTokenSource patience)
    {
        lock (_gate)
        {
            if (_waiting.Count >= limit && _waiting.First is { } oldest)
            {
                _waiting.Remove(oldest);

                // Cancel on another thread, because the callbacks may take locks of their own.
                oldest.Value.CancelAfter(TimeSpan.Zero);
            }

            return _waiting.AddLast(patience);
        }
    }

    public void Leave(LinkedListNode<CancellationTokenSource> entry)
    {
        lock (_gate)
        {
            if (entry.List is not null)
            {
                _waiting.Remove(entry);
            }
        }
    }
}
