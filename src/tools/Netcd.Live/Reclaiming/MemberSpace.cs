namespace Netcd.Live.Reclaiming;

/// <summary>A member, and the size of its database file.</summary>
/// <param name="Id">The member id.</param>
/// <param name="Name">The name; empty if the member was added and has never started.</param>
public sealed record MemberSpace(ulong Id, string Name)
{
    /// <summary>A fuller file would raise the alarm again after a few writes.</summary>
    public const double QuotaShareMax = 0.9;

    /// <summary>The address at which the member answered, or else the one that it advertises.</summary>
    public string Endpoint { get; init; } = "";

    public bool IsLearner { get; init; }

    public bool IsLeader { get; init; }

    /// <summary>Why the member is not healthy; null if it is. Otherwise its sizes are unknown.</summary>
    public string? Failure { get; init; }

    public long FileBytes { get; init; }

    public long InUseBytes { get; init; }

    /// <summary>The quota; 0 if it is unknown, and negative if it is turned off.</summary>
    public long QuotaBytes { get; init; }

    public long Revision { get; init; }

    public long FreeBytes => InUseBytes > 0 ? Math.Max(0, FileBytes - InUseBytes) : 0;

    public bool IsHealthyVoter => Failure is null && !IsLearner;

    public bool IsFull => Failure is null && IsFilledBy(FileBytes);

    /// <summary>Whether a file of this size would leave too little room below the quota.</summary>
    public bool IsFilledBy(long bytes) => QuotaBytes > 0 && bytes > QuotaBytes * QuotaShareMax;

    public override string ToString() => Name.Length > 0 ? Name : $"member {Id:x}";
}
