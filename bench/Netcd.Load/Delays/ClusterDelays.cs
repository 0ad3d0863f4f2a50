namespace Netcd.Load.Delays;

/// <summary>Makes the members' disks and links slow, in the same way for every program.</summary>
/// <param name="SyncMilliseconds">What is added to each sync.</param>
/// <param name="RoundTrip">What is added to a round trip between two members.</param>
internal sealed record ClusterDelays(int SyncMilliseconds, TimeSpan RoundTrip)
{
    public static ClusterDelays None { get; } = new(0, TimeSpan.Zero);

    /// <summary>How many of the first members have a slow disk.</summary>
    public int SlowMembers { get; init; } = int.MaxValue;

    public static ClusterDelays Of(LoadOptions options) =>
        new(options.Number("sync-ms", 0), TimeSpan.FromMilliseconds(options.Number("round-trip-ms", 0)));

    /// <summary>Returns the command that runs a member's program, and replaces itself with it.</summary>
    public string[] CommandOf(string program, int member) => SyncMilliseconds > 0 && member < SlowMembers
        ? ["python3", "-B", Path.Combine(AppContext.BaseDirectory, "slow_syncs.py"), $"{SyncMilliseconds}", program]
        : [program];

    public override string ToString() =>
        $"{SyncMilliseconds} ms added to a sync, {RoundTrip.TotalMilliseconds} ms to a round trip between members";
}
