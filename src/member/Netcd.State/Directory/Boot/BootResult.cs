using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft;
using Netcd.Raft.Elections;
using Netcd.Raft.Log;
using Netcd.State.Directory.Damage;
using Netcd.State.Directory.Files;
using Netcd.State.Machine.Apply;
using Netcd.Wal;

namespace Netcd.State.Directory.Boot;

/// <summary>Everything that was found or created on disk, ready to run.</summary>
/// <param name="Layout">The location of the files.</param>
/// <param name="MemberId">This member.</param>
/// <param name="ClusterId">Its cluster.</param>
/// <param name="Log">The log, open for appending; owned by the member.</param>
/// <param name="Storage">The log's entries after the snapshot, for raft.</param>
/// <param name="Snapshot">The snapshot where the log begins; empty if the log begins at its first entry.</param>
/// <param name="Parts">The state machine; owned by the member.</param>
/// <param name="Damage">Knows of damage to these files.</param>
/// <param name="Lifetime">Receives the failures of the backend.</param>
public sealed record BootResult(
    DataLayout Layout,
    MemberId MemberId,
    ulong ClusterId,
    WriteAheadLog Log,
    MemoryLogStorage Storage,
    Snapshot Snapshot,
    MemberParts Parts,
    DamageKeeper Damage,
    MemberLifetime Lifetime)
{
    /// <summary>Whether etcd needs a new snapshot: the present one has no file, or the wrong voters.</summary>
    public bool NeedsSnapshot { get; init; }

    /// <summary>Whether a restore has written that snapshot. Its term is 1, which no leader ever has.</summary>
    public bool BeginsAtRestore => Snapshot.Metadata.Term == new Term(1);

    /// <inheritdoc cref="RaftOptions.LostEntries"/>
    public LostEntries? LostEntries { get; init; }

    /// <inheritdoc cref="MembershipHistory.Ambiguous"/>
    public IReadOnlySet<LogIndex> AmbiguousChanges { get; init; } = new HashSet<LogIndex>();

    /// <summary>
    /// Members that get single messages from the start, including this one. They are the members of a running cluster
    /// that this member joins: until they have applied its addition, they refuse its streams.
    /// </summary>
    public IReadOnlyList<ClusterMember> Remotes { get; init; } = [];

    /// <summary>
    /// Members with which there are streams from the start, including this one: the initial members, those of the
    /// joined cluster, or the stored ones. Later changes in the log take precedence.
    /// </summary>
    public IReadOnlyList<ClusterMember> Peers { get; init; } = [];
}
