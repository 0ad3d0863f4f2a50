namespace Netcd.Raft.Log;

/// <summary>Consecutive entries of one term.</summary>
/// <param name="Low">The first one's index.</param>
/// <param name="High">One past the last one's index.</param>
/// <param name="Term">The term of all of them.</param>
public readonly record struct EntryRange(LogIndex Low, LogIndex High, Term Term);
