namespace Netcd.Http2.Policy;

/// <summary>Converts durations to timestamp units.</summary>
internal static class Timestamps
{
    /// <summary>Small enough not to overflow when added to a timestamp of this century.</summary>
    private const long Max = long.MaxValue / 4;

    public static long Of(TimeSpan duration, long frequency) =>
        (long)Math.Min(duration.TotalSeconds * frequency, Max);
}
