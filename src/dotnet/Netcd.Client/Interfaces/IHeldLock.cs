namespace Netcd.Client;

/// <summary>
/// A lock that this task holds. Disposing releases it. If the cluster does not answer that within five seconds, the
/// lock ends after its TTL.
/// </summary>
/// <example>
/// <code>
/// await using var held = await client.LockAsync("jobs");
/// await WorkAsync(held.Lost);
/// </code>
/// </example>
public interface IHeldLock : IAsyncDisposable
{
    /// <summary>
    /// Canceled when four fifths of the TTL have passed without a renewal, when somebody deletes the lock's key or
    /// lease, and when the lock is released. A delayed renewal or a suspended process can make it late, so writes
    /// should have the condition <see cref="IsOwner"/>.
    /// </summary>
    CancellationToken Lost { get; }

    /// <summary>A condition for transactions: this task still holds the lock.</summary>
    Compare IsOwner { get; }
}
