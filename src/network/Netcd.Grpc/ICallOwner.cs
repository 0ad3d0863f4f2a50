namespace Netcd.Grpc;

/// <summary>The connection that owns pending calls. All methods are thread safe, and none waits.</summary>
public interface ICallOwner
{
    /// <inheritdoc cref="PeerIdentity.Connection"/>
    object Sender => this;

    /// <summary>Queues the reply to a call. It is not sent before <see cref="Flush"/>.</summary>
    void Complete(int streamId, int generation, in Reply reply);

    /// <summary>Wakes the connection to send the queued replies. Cheap if it is already awake.</summary>
    void Flush();

    /// <summary>
    /// Does the same, but an idle connection sends on the calling thread, which saves waking another one. It never
    /// waits for the client. Handlers may run during the call, so hold no lock that they need.
    /// </summary>
    void FlushHere() => Flush();

    /// <summary>
    /// Does the same for a caller that may work long. An idle connection then sends long replies and processes input on
    /// the calling thread too, for a few milliseconds.
    /// </summary>
    void FlushOnWorker() => Flush();
}
