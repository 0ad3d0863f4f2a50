namespace Netcd.Live.Reclaiming;

/// <summary>Why space is not reclaimed, or the alarm stays.</summary>
/// <param name="Kind">The reason, for programs.</param>
/// <param name="Text">The reason in full sentences.</param>
public sealed record ReclaimObstacle(ReclaimObstacleKind Kind, string Text)
{
    /// <summary>The members that cause it.</summary>
    public IReadOnlyList<MemberSpace> Members { get; init; } = [];
}
