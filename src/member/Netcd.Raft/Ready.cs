using Netcd.Raft.Messages;

namespace Netcd.Raft;

/// <summary>
/// The work that the state machine has to hand out, returned by <see cref="RaftNode.TakeReady"/>. Its parts do not wait
/// for each other, except as stated here: <see cref="Messages"/> may be sent at once, before anything is durable;
/// <see cref="Append"/> goes to the log writer; <see cref="Apply"/> goes to the applier and has only entries that are
/// durable here. Several bundles may be in progress at once.
/// </summary>
public sealed class Ready
{
    /// <summary>Leader and role; null if neither has changed since the last bundle.</summary>
    public SoftState? SoftState { get; internal init; }

    /// <summary>Messages to other members to send now. They may be lost, repeated or reordered.</summary>
    public IReadOnlyList<Message> Messages { get; internal init; } = [];

    /// <summary>Answers to read index requests of this member.</summary>
    public IReadOnlyList<ReadState> ReadStates { get; internal init; } = [];

    /// <summary>Work for the log writer; null if there is none.</summary>
    public StorageAppend? Append { get; internal init; }

    /// <summary>Work for the applier; null if there is none.</summary>
    public StorageApply? Apply { get; internal init; }
}
