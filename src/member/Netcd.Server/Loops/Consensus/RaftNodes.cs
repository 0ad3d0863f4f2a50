using Netcd.Base;
using Netcd.Raft;
using Netcd.State.Directory.Boot;

namespace Netcd.Server.Loops.Consensus;

/// <summary>Sets up Raft for a member.</summary>
internal static class RaftNodes
{
    /// <summary>Creates the node that uses the log which the start has opened.</summary>
    internal static RaftNode Create(MemberOptions options, BootResult boot) => new(
        new RaftOptions
        {
            Id = boot.MemberId,
            ElectionTicks = options.ElectionTicks,
            PreVote = options.PreVote,
            CampaignsLast = options.LeaderPriority < 0 || boot.Damage.LacksDatabase,
            Applied = boot.Snapshot.Metadata.Index,
            LostEntries = boot.LostEntries,
            MessageSizeBytesMax = MemberLimits.AppendBytesMax,
            InflightMessagesMax = MemberLimits.InflightMessagesMax,
            InflightBytesMax = Math.Max(MemberLimits.InflightBytesMax, MemberLimits.AppendBytesMax),
        },
        boot.Storage,
        new Prng(options.Seed ?? boot.MemberId.Value ^ (ulong)options.Time.GetUtcNow().UtcTicks),
        options.Log);
}
