namespace Netcd.Raft;

/// <summary>The role of a member in its current term.</summary>
public enum RaftRole
{
    Follower = 0,
    Candidate = 1,
    Leader = 2,

    /// <summary>Asks whether it could win an election, before it disturbs the cluster with a new term.</summary>
    PreCandidate = 3,
}
