namespace Netcd.Raft;

/// <summary>State that need not survive a restart: the known leader (or none) and this member's own role.</summary>
public readonly record struct SoftState(MemberId Leader, RaftRole Role);
