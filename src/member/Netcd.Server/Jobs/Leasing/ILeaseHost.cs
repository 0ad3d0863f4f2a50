using Netcd.Base;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Proposals;

namespace Netcd.Server.Jobs.Leasing;

/// <summary>The member as seen by the lease service. Thread safe.</summary>
internal interface ILeaseHost : ILeaderHost
{
    Term Term { get; }

    /// <summary>Whether this member leads as the only voter.</summary>
    bool IsSoleLeader { get; }

    /// <summary>Whether everything known to be committed is applied.</summary>
    bool IsCaughtUp { get; }

    /// <summary>Whether an entry of this leader that is not applied yet may revoke a lease.</summary>
    bool MayBeRevoked(LeaseId lease);

    /// <summary>Confirms with a quorum that the leader known here still leads, and waits for the applier.</summary>
    Task<Refusal> ReadIndexAsync();

    /// <summary>Does the same without waiting for the applier, and also while disks stall.</summary>
    Task<Refusal> ConfirmLeaderAsync();

    /// <inheritdoc cref="RequestIntake.WaitAppliedAsync"/>
    Task<Refusal> WaitAppliedAsync();

    /// <summary>Clears a lease's checkpoint through the log, which restores its full TTL.</summary>
    Task<Refusal> ClearCheckpointAsync(LeaseId lease);
}
