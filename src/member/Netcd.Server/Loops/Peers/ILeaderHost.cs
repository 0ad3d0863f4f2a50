using Netcd.Base;

namespace Netcd.Server.Loops.Peers;

/// <summary>The member as seen by code that looks for the leader. Thread safe.</summary>
internal interface ILeaderHost
{
    MemberId Id { get; }

    /// <summary>The leader, or none.</summary>
    MemberId Leader { get; }

    IReadOnlyList<ClusterMember> Members { get; }
}
