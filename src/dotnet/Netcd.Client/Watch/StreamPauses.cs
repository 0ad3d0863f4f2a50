namespace Netcd.Client.Watch;

/// <summary>
/// Computes the pause before the next stream is opened. There is a pause even after a stream that ended without an
/// error, because a server may end every stream at once (upstream: backoffIfUnavailable in client/v3/watch.go).
/// </summary>
internal sealed class StreamPauses
{
    internal static readonly TimeSpan First = TimeSpan.FromMilliseconds(1);
    internal static readonly TimeSpan Longest = TimeSpan.FromMilliseconds(100);

    private TimeSpan _last = First;

    /// <param name="lasted">How long the last stream existed, including the time to open it.</param>
    public TimeSpan After(TimeSpan lasted)
    {
        if (lasted > Longest)
        {
            _last = First;
        }
        else
        {
            var next = _last * 1.25;
            _last = next < Longest ? next : Longest;
        }

        return _last;
    }
}
