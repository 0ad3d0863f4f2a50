namespace Netcd.Raft.Tests.RandomRun;

/// <summary>Violations of Raft's rules by a member, which the checks of a random run must find.</summary>
internal enum Sabotage
{
    None,

    /// <summary>A member forgets its vote in a crash.</summary>
    ForgetsVote,

    /// <summary>A member loses its last entry in a crash, whether or not it was synced.</summary>
    ForgetsEntry,

    /// <summary>A follower treats every entry that it receives as committed.</summary>
    CommitsEarly,

    /// <summary>An acknowledgement covers one entry more than the follower has.</summary>
    AcknowledgesTooMuch,

    /// <summary>A refused vote counts as granted.</summary>
    CountsRefusals,

    /// <summary>A refused pre-vote counts as granted.</summary>
    CountsPreVoteRefusals,

    /// <summary>A leader treats lost heartbeats as answered, and therefore its reads as confirmed.</summary>
    ConfirmsReadsAlone,

    /// <summary>One member skips a change of members.</summary>
    SkipsConfChange,

    /// <summary>An entry is changed in transit.</summary>
    ChangesEntry,
}
