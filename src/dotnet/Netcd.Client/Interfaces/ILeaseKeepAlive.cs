namespace Netcd.Client;

/// <summary>Keeps a lease alive until it is disposed. <see cref="LeaseKeepAlive"/> implements it.</summary>
/// <example>
/// In a test with NSubstitute:
/// <code>
/// keepAlive.Lost.Returns(lost.Token);
/// </code>
/// </example>
public interface ILeaseKeepAlive : IAsyncDisposable
{
    /// <summary>The lease's ID.</summary>
    long Id { get; }

    /// <summary>
    /// Canceled when the lease has expired, or may have expired because no member answered for the length of its TTL.
    /// Also canceled when this object or the client is disposed.
    /// </summary>
    CancellationToken Lost { get; }

    /// <summary>
    /// Reads the server's answers until the lease has expired. If they are not read in time, the oldest are dropped.
    /// </summary>
    IAsyncEnumerable<LeaseKeepAliveResponse> ReadAllAsync(CancellationToken cancellationToken = default);
}
