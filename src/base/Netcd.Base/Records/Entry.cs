namespace Netcd.Base.Records;

/// <summary>
/// One entry of the Raft log (raftpb.Entry). The log owns the data, which does not change after the entry is proposed.
/// The entry that a new leader appends has no data.
/// </summary>
public readonly record struct Entry(Term Term, LogIndex Index, EntryType Type, ReadOnlyMemory<byte> Data);
