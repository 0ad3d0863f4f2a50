namespace Netcd.Server.Loops;

/// <summary>
/// Receives the result of a proposal. Exactly one of the methods is called, once, on the applier's thread or the thread
/// that handles timeouts; neither may block or throw. After a batch of such calls, the callbacks passed to
/// <c>IMember.OnBatchAnswered</c> are called on the same thread, so that answers are sent together.
/// </summary>
public interface IProposalWaiter
{
    /// <summary>
    /// Whether the caller has given up. A request that raft has not accepted by then is refused with
    /// <see cref="Refusal.Canceled"/>, and never applied. Read by the raft loop.
    /// </summary>
    bool IsAbandoned => false;

    /// <summary>The entry was applied on this member (it is durable on a quorum, this member included).</summary>
    void Applied(in ApplyAnswer answer);

    /// <summary>
    /// The request was not accepted, or its result is unknown (a timeout): it may still be applied later.
    /// </summary>
    void Refused(Refusal refusal);
}
