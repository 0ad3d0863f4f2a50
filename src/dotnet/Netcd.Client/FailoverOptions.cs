namespace Netcd.Client;

/// <summary>Options of <see cref="EtcdClient.WithFailover"/>.</summary>
/// <example>
/// <code>
/// var quick = client.WithFailover(new FailoverOptions { QuorumTimeout = TimeSpan.FromSeconds(5) });
/// </code>
/// </example>
public sealed record FailoverOptions
{
    /// <summary>
    /// A call fails with Unavailable when no member has reached a quorum for this long, but at least three seconds.
    /// Null keeps the value of the view, or means <see cref="EtcdClientOptions.ConnectTimeout"/> unless the call has a
    /// time limit. Watches wait as long as it takes.
    /// </summary>
    public TimeSpan? QuorumTimeout { get; init; }

    /// <summary>
    /// How often the member that serves the watches is checked, with one linearizable read. It is at least half a
    /// second. A client with one endpoint makes no such checks.
    /// </summary>
    public TimeSpan WatchCheckInterval { get; init; } = TimeSpan.FromSeconds(10);
}
