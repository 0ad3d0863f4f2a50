using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.ConfChanges;
using Netcd.State.Machine.Membership;

namespace Netcd.State.Directory.Boot;

/// <summary>The first entries in the log of every initial member of a cluster.</summary>
public static class FirstEntries
{
    /// <summary>
    /// Returns the entries that raft's bootstrap creates: one conf change for each initial member, in ascending order
    /// of ids, in term 1.
    /// </summary>
    public static Entry[] Of(IReadOnlyList<ClusterMember> members)
    {
        var entries = new Entry[members.Count];
        for (var i = 0; i < entries.Length; i++)
        {
            Invariant.Check(i == 0 || members[i - 1].Id.Value < members[i].Id.Value, $"the members are not sorted");
            var change = ConfChangeCodec.Encode(new ConfChange
            {
                Type = ConfChangeType.AddNode,
                MemberId = members[i].Id,
                Context = MemberJson.Write(members[i]),
            });
            entries[i] = new Entry(new Term(1), new LogIndex((ulong)i + 1), EntryType.ConfChange, change);
        }

        return entries;
    }
}
