using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Base.Records;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Membership;
using Netcd.State.Machine.Requests;

namespace Netcd.Offline.Reading;

/// <summary>Applies the entries that are in a member's log but not yet in its database.</summary>
/// <param name="parts">The member's state. Nothing else may write to it.</param>
/// <param name="self">The member's id.</param>
internal sealed class LogCatchUp(MemberParts parts, MemberId self)
{
    private readonly EntryApplier _entries = new(parts, reports: null, lastAtStart: new LogIndex(ulong.MaxValue));

    /// <summary>
    /// Whether an entry's data is needed, because the entry has not been applied yet or may have changed the members.
    /// </summary>
    internal static bool NeedsData(in Entry entry, LogIndex consistent)
    {
        if (entry.Index > consistent || entry.Type != EntryType.Normal || entry.Data.IsEmpty)
        {
            return true;
        }

        try
        {
            return InternalRequestView.Parse(entry.Data.Span).Kind
                is not (>= InternalRequestKind.Range and <= InternalRequestKind.LeaseCheckpoint);
        }
        catch (ProtoException)
        {
            return true;
        }
    }

    /// <summary>
    /// Applies the committed entries. The hard state may lag behind what the member has acknowledged. If the member is
    /// the only voter, its whole log is committed, as the member itself would determine at its next start.
    /// </summary>
    /// <returns>
    /// The number of entries at the end of the log that are left out because they may not be committed.
    /// </returns>
    internal int Run(IReadOnlyList<Entry> entries, LogIndex commit)
    {
        var next = 0;
        while (next < entries.Count && entries[next].Index <= parts.Backend.ConsistentIndex)
        {
            next++;
        }

        for (; next < entries.Count && entries[next].Index <= commit; next++)
        {
            Apply(entries[next]);
        }

        if (IsOnlyVoter())
        {
            for (; next < entries.Count; next++)
            {
                Apply(entries[next]);
            }
        }

        parts.Backend.Commit();
        return entries.Count - next;
    }

    /// <summary>Applies an entry, whether or not it is committed.</summary>
    internal void Apply(in Entry entry)
    {
        using var section = parts.Backend.EnterWrite();
        if (entry.Type == EntryType.Normal)
        {
            _entries.Apply(entry);
            return;
        }

        if (!parts.Cluster.Includes(entry.Index))
        {
            // The member's --max-learners is not known, so this is its default.
            _ = parts.Cluster.Decide(MembershipChange.Read(entry), learnersMax: 1, parts.Checks.Followed);
        }

        _entries.Complete(entry);
    }

    private bool IsOnlyVoter() => parts.Cluster.Configuration.Voters.SequenceEqual([self]);
}
