namespace Netcd.Grpc;

/// <summary>
/// Identifies a pending unary call. If the call no longer exists (canceled, expired, connection lost), completing it
/// only releases the reply.
/// </summary>
public readonly record struct CallTicket(ICallOwner Owner, int StreamId, int Generation)
{
    /// <summary>Provides <see cref="IsAbandoned"/>; null for a call whose client never gives up.</summary>
    public ICallState? State { get; init; }

    /// <summary>Whether the client has given up, so that work for it must not begin. Any thread may ask.</summary>
    public bool IsAbandoned => State is { } state && state.IsAbandoned(StreamId);

    /// <summary>
    /// Completes the call. Call it once, from any thread; it does not block. The reply is sent at the next <see
    /// cref="ICallOwner.Flush"/>, so that a batch of replies leaves together (see <see cref="CompletionBatch"/>).
    /// </summary>
    public void Complete(in Reply reply) => Owner.Complete(StreamId, Generation, reply);
}
