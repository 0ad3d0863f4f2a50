using Netcd.Base;

namespace Netcd.Wal;

/// <summary>
/// The log's records end at a place that no torn write explains. What lies behind it was synced, so the member may have
/// acknowledged it.
/// </summary>
/// <param name="Place">The segment and the offset.</param>
/// <param name="Term">The highest term in the records behind it.</param>
/// <param name="Last">Where the log really ended; null if the records behind the damage do not tell.</param>
public sealed record LogDamage(string Place, Term Term, (Term Term, LogIndex Index)? Last)
{
    public const string Problem = "the log is damaged: valid records follow that no torn write explains";

    public CorruptionException ToException() => new(Place, Problem);
}
