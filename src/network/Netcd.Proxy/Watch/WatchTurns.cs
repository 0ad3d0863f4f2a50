namespace Netcd.Proxy.Watch;

/// <summary>
/// Lets only a few watch streams of one connection begin or end watchers at a time. That work runs on the thread pool
/// and on the connection to the members, where all clients would wait behind thousands of streams.
/// </summary>
internal sealed class WatchTurns
{
    public const int AtOnce = 16;

    public SemaphoreSlim Creating { get; } = new(AtOnce);

    /// <summary>Separate, because creating waits for as long as no member answers.</summary>
    public SemaphoreSlim Closing { get; } = new(AtOnce);
}
