using Netcd.Base;
using Netcd.Server.Shared;
using Netcd.Store.Checksums;

namespace Netcd.Server.Damage;

/// <summary>
/// Lets a lone member refuse an entry whose outcome depends on a damaged record. The refusal is durable before anything
/// follows it, so that a replay has the same result. Part of the applier.
/// </summary>
/// <param name="parts">The state.</param>
/// <param name="lastAtStart">The end of the log at the start. Those entries may have been acknowledged.</param>
internal sealed class RefusedEntries(MemberParts parts, LogIndex lastAtStart)
{
    internal bool Has(LogIndex index) => parts.Damage.Mark.Refused is { Count: > 0 } refused && refused.Contains(index);

    /// <exception cref="CorruptionException">The entry must not be refused, so the member cannot go on.</exception>
    internal void Add(LogIndex index, CorruptionException damage)
    {
        var mark = parts.Damage.Mark;
        var wasKnown = index > mark.KnownSince
            && damage is DamagedRecordException found && mark.Records.Contains(found.Record);

        // A learner would carry it out.
        if ((index <= lastAtStart && !wasKnown) || parts.Cluster.Members.Count > 1)
        {
            throw new CorruptionException(damage.Place, $"{damage.Problem}, and entry {index} depends on it", damage);
        }

        parts.Damage.Refuse(index, parts.Backend.CommittedIndex);
    }
}
