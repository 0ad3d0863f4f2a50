using Netcd.Base.TestBuilds;

namespace Netcd.Store.Leases;

/// <summary>Settings of a <see cref="Lessor"/>; the defaults are etcd's.</summary>
public sealed record LessorOptions
{
    /// <summary>Shorter TTLs are raised to this: 1.5 election timeouts in seconds, rounded up.</summary>
    public long MinTtlSeconds { get; init; } = 2;

    /// <summary>Whether remaining TTLs are checkpointed (feature LeaseCheckpoint).</summary>
    public bool CheckpointsEnabled { get; init; }

    /// <summary>
    /// Whether checkpoints are written to the store even below cluster version 3.6 (feature LeaseCheckpointPersist).
    /// </summary>
    public bool CheckpointsPersisted { get; init; }

    public TimeSpan CheckpointInterval { get; init; } =
        TimeSpan.FromMilliseconds(Knob.Of(5 * 60_000, least: 500, name: "LeaseCheckpointMilliseconds"));

    /// <summary>If the revocation of an expired lease is not applied within this time, it is proposed again.</summary>
    public TimeSpan ExpiredRetryInterval { get; init; } = TimeSpan.FromSeconds(7);

    /// <summary>Revocations per second for which promotion spreads the leases.</summary>
    public int RevokeRatePerSecond { get; init; } = Knob.Of(1000, least: 4);
}
