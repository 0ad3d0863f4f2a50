using Netcd.Raft.Elections;
using Netcd.Raft.Messages;

namespace Netcd.Raft;

/// <summary>Settings of a <see cref="RaftNode"/>. The defaults are those of etcd.</summary>
public sealed record RaftOptions
{
    /// <summary>This member's id. It must not be none or one of the two local receivers.</summary>
    public required MemberId Id { get; init; }

    /// <summary>
    /// Ticks without a message from a leader after which a follower campaigns; drawn from [n, 2n). More than one,
    /// because a leader sends heartbeats at each tick.
    /// </summary>
    public int ElectionTicks { get; init; } = 10;

    /// <summary>
    /// The last applied entry, for a restart with a durable state machine. With zero, the whole log is delivered again.
    /// </summary>
    public LogIndex Applied { get; init; }

    /// <summary>
    /// Maximum encoded size of the entries in one append message, and of those being applied at once. A single entry
    /// always fits.
    /// </summary>
    public ulong MessageSizeBytesMax { get; init; } = 1 << 20;

    /// <summary>Maximum number of unacknowledged append messages to one follower.</summary>
    public int InflightMessagesMax { get; init; } = 512;

    /// <summary>Maximum data of unacknowledged append messages to one follower; zero means no limit.</summary>
    public ulong InflightBytesMax { get; init; }

    /// <summary>
    /// Whether a member first asks for votes in a future term, before it disturbs the cluster with that term.
    /// </summary>
    public bool PreVote { get; init; } = true;

    /// <summary>Whether this member campaigns only after the others have had their time to do so.</summary>
    public bool CampaignsLast { get; init; }

    /// <summary>Set if the log has lost entries that this member may have acknowledged.</summary>
    public LostEntries? LostEntries { get; init; }

    /// <summary>Returns why these settings cannot work; null if they can.</summary>
    public string? Problem()
    {
        if (Id.IsNone)
        {
            return "cannot use none as id";
        }

        if (Id == MessageTypes.LocalAppendThread || Id == MessageTypes.LocalApplyThread)
        {
            return "cannot use local target as id";
        }

        if (ElectionTicks <= 1)
        {
            return "election tick must be greater than heartbeat tick";
        }

        if (InflightMessagesMax <= 0)
        {
            return "max inflight messages must be greater than 0";
        }

        return InflightBytesMax != 0 && InflightBytesMax < MessageSizeBytesMax
            ? "max inflight bytes must be >= max message size"
            : null;
    }
}
