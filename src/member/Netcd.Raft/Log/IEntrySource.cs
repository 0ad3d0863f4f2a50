namespace Netcd.Raft.Log;

/// <summary>Reads durable entries that are no longer in memory.</summary>
public interface IEntrySource
{
    /// <summary>
    /// Starts to read entries and returns at once. The first one of the range, and a suitable number after it, are
    /// passed to <see cref="MemoryLogStorage.AddFetched"/> later; none if they cannot be read.
    /// </summary>
    void Fetch(EntryRange range);
}
