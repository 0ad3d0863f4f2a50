using Netcd.Backup.Format;

namespace Netcd.Recording.Proving;

/// <summary>What a member's hash has shown about a timeline, before a new watch continues it.</summary>
internal abstract record Continuation
{
    /// <summary>The timeline is new, or there are no hashes.</summary>
    internal sealed record Unchecked : Continuation;

    /// <summary>The cluster has the same history up to the proof's revision. The watch must show the rest.</summary>
    internal sealed record Proven(long Revision) : Continuation;

    /// <summary>The hashes cannot be compared, usually because the cluster has compacted since.</summary>
    /// <param name="Proof">The cluster's hash of the timeline's last revision; null if it gave none.</param>
    internal sealed record Unproven(HistoryProof? Proof) : Continuation;
}
