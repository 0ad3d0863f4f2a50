namespace Netcd.Peer.Snapshots;

/// <summary>
/// Keeps a long transfer from using a whole core and all of the disk: each stretch of work is followed by a pause of a
/// quarter of its length. Adds no pause if the network or the receiver is slower than that anyway.
/// </summary>
internal sealed class Pace(TimeProvider time)
{
    // Timers are no finer than a millisecond.
    private static readonly TimeSpan Stretch = TimeSpan.FromMilliseconds(8);
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(2);

    private long _since = time.GetTimestamp();

    public ValueTask RestAsync(CancellationToken cancellation)
    {
        if (time.GetElapsedTime(_since) < Stretch)
        {
            return default;
        }

        return RestCoreAsync(cancellation);
    }

    private async ValueTask RestCoreAsync(CancellationToken cancellation)
    {
        await Task.Delay(Rest, time, cancellation);
        _since = time.GetTimestamp();
    }
}
