using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.Log;
using Netcd.Server.Loops.Shared;
using Netcd.Wal;

namespace Netcd.Server.Loops.Persisting;

/// <summary>Reads entries that the raft loop has dropped from memory back from the log's segments, in pieces.</summary>
/// <param name="worker">Reads them, which blocks on the disk and must not delay raft or housekeeping.</param>
/// <param name="reader">Reads the segments.</param>
/// <param name="fetched">Receives each piece.</param>
/// <param name="log">Receives a line when a piece cannot be read.</param>
internal sealed class LogFetcher(
    ChoreLoop worker, EntryReader reader, Action<FetchedEntries> fetched, IMemberLog? log) : IEntrySource
{
    /// <summary>Called if a segment may be damaged.</summary>
    internal Action? Suspected { get; init; }

    public void Fetch(EntryRange range) => worker.Post(() => fetched(new FetchedEntries(range, Read(range))));

    private ReadOnlyMemory<Entry> Read(EntryRange range)
    {
        try
        {
            return reader.Read(range.Low, range.High, range.Term, MemberLimits.FetchedBytesMax).ToArray();
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or CorruptionException)
        {
            log?.Log(
                RaftLogLevel.Warning,
                "failed to read the log for a follower; it gets a snapshot instead",
                ("index", range.Low.Value),
                ("error", problem.Message));
            Suspected?.Invoke();
            return default;
        }
    }
}
