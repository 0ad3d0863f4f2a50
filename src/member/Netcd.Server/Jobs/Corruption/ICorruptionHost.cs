using Netcd.Base;
using Netcd.Server.Loops.Peers;
using Netcd.Store.Mvcc;

namespace Netcd.Server.Jobs.Corruption;

/// <summary>The member as seen by the corruption checks. Thread safe.</summary>
internal interface ICorruptionHost
{
    MemberId Id { get; }

    /// <summary>Returns the hash of this member's key space, at the newest revision for 0.</summary>
    Task<HashResult> HashAsync(long revision);

    /// <summary>Hashes stored by the last compactions, in no particular order.</summary>
    IReadOnlyList<KeyValueHash> CompactionHashes { get; }

    /// <summary>Asks every other member for its hash at a revision, each of them once.</summary>
    Task<IReadOnlyList<PeerHashReport>> PeerHashesAsync(long revision);

    Task<Refusal> ReadIndexAsync();

    /// <summary>Raises CORRUPT for a member through the log. Member none means the whole cluster.</summary>
    void RaiseCorrupt(MemberId member);
}

/// <summary>A member's answer, with the id of the member that was asked, because Go members do not return it.</summary>
internal readonly record struct PeerHashReport(MemberId Member, PeerHash Hash)
{
    internal bool HasHash => Hash.Refusal == Refusal.None;
}
