namespace Netcd.Grpc;

/// <summary>
/// Collects the connections that received replies in one batch of a loop, so that each is woken only once. Belongs to
/// that loop; not thread safe.
/// </summary>
public sealed class CompletionBatch
{
    // With more connections, waking another thread pays off, and the loop has other work.
    private const int FlushedHereMax = 4;

    private readonly HashSet<ICallOwner> _owners = new(ReferenceEqualityComparer.Instance);

    /// <summary>Completes a call. The reply is sent at the next <see cref="Flush"/>.</summary>
    public void Complete(CallTicket ticket, in Reply reply)
    {
        ticket.Complete(reply);
        _owners.Add(ticket.Owner);
    }

    /// <summary>Wakes every connection that received a reply since the last call.</summary>
    public void Flush()
    {
        foreach (var owner in _owners)
        {
            owner.Flush();
        }

        _owners.Clear();
    }

    /// <summary>
    /// Does the same, but a few connections send on the calling thread: see <see cref="ICallOwner.FlushHere"/>.
    /// </summary>
    public void FlushHere()
    {
        // One at a time, because a handler that runs meanwhile may use this batch.
        while (_owners.Count <= FlushedHereMax && TakeOne() is { } owner)
        {
            owner.FlushHere();
        }

        Flush();
    }

    /// <summary>Does the same with <see cref="ICallOwner.FlushOnWorker"/>, if there is one connection.</summary>
    public void FlushOnWorker()
    {
        if (_owners.Count == 1)
        {
            TakeOne()?.FlushOnWorker();
        }

        Flush();
    }

    private ICallOwner? TakeOne()
    {
        using var owners = _owners.GetEnumerator();
        return owners.MoveNext() && _owners.Remove(owners.Current) ? owners.Current : null;
    }
}
