namespace Netcd.Server.Loops;

/// <summary>
/// Waits for a linearizable read. The rules of <see cref="IProposalWaiter"/> apply: one call, which must not block.
/// </summary>
public interface IReadWaiter
{
    /// <summary>Whether the client has given up. The read may then get <see cref="Refusal.Canceled"/>.</summary>
    bool IsAbandoned => false;

    /// <summary>The store now has everything that was committed when the read was requested.</summary>
    void Ready();

    void Refused(Refusal refusal);
}
