using Netcd.Base.Records;
using Netcd.Raft.Log;

namespace Netcd.Server.Loops.Shared;

/// <summary>Entries that were read from the log's segments; empty if they cannot be read.</summary>
/// <param name="Range">The requested range; the entries are its beginning.</param>
/// <param name="Entries">The entries that were read.</param>
internal sealed record FetchedEntries(EntryRange Range, ReadOnlyMemory<Entry> Entries);
