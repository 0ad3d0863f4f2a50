namespace Netcd.Raft.ConfChanges;

/// <summary>
/// A change of one member (raftpb.ConfChange), the only form that etcd proposes. <see cref="Id"/> identifies the
/// request for the caller that waits for it; <see cref="Context"/> is opaque to Raft.
/// </summary>
public sealed record ConfChange
{
    public ulong Id { get; init; }

    public required ConfChangeType Type { get; init; }

    public required MemberId MemberId { get; init; }

    public ReadOnlyMemory<byte> Context { get; init; }

    /// <summary>Returns the same change in the general form.</summary>
    public ConfChangeV2 AsV2() => new() { Changes = [new ConfChangeSingle(Type, MemberId)], Context = Context };
}
