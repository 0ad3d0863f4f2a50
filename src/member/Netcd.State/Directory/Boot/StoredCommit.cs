using Netcd.Base;
using Netcd.Base.Records;

namespace Netcd.State.Directory.Boot;

/// <summary>
/// A crash can lose the last commit index, while the database has applied that entry. The member can send no snapshot
/// until the entry is committed again. If its quorum needs snapshots first, a leader would wait forever.
/// </summary>
internal static class StoredCommit
{
    /// <summary>
    /// Raises the commit index to the database's last entry, because only committed entries are applied. The log must
    /// have that entry: one of another term is a leftover that a later leader has replaced.
    /// </summary>
    internal static HardState Restore(HardState state, IReadOnlyList<Entry> entries, LogIndex stored, Term term) =>
        stored > state.Commit && entries.Any(entry => entry.Index == stored && entry.Term == term)
            ? state with { Commit = stored }
            : state;
}
