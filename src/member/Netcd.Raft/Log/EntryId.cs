namespace Netcd.Raft.Log;

/// <summary>Identity of an entry: a term has one leader, which never creates two entries with one index.</summary>
internal readonly record struct EntryId(Term Term, LogIndex Index);
