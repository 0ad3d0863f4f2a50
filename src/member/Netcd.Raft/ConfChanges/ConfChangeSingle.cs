namespace Netcd.Raft.ConfChanges;

/// <summary>
/// One member's part of a change. If the member is none, the change was rejected when it was applied, and does nothing.
/// </summary>
public readonly record struct ConfChangeSingle(ConfChangeType Type, MemberId MemberId);
