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
    /// <summary>Canceled when the lock's lease may have expired, and when the lock is released.</summary>
    CancellationToken Lost { get; }

    /// <summary>A condition for transactions: this task still holds the lock.</summary>
    Compare IsOwner { get; }
}
