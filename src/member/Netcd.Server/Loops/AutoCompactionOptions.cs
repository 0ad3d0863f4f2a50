namespace Netcd.Server.Loops;

/// <summary>
/// Settings for automatic compaction (--auto-compaction-mode, --auto-compaction-retention); one of the two is set.
/// </summary>
public sealed record AutoCompactionOptions
{
    /// <summary>How much history to keep; zero keeps everything.</summary>
    public TimeSpan Period { get; init; }

    /// <summary>Number of revisions to keep; zero for all.</summary>
    public long Revisions { get; init; }
}
