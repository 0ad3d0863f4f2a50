using Netcd.Base;
using Netcd.Base.Records;

namespace Netcd.State.Machine.Membership;

/// <summary>Membership, cluster version and downgrade as applied, for reading. Thread safe.</summary>
public interface IClusterView
{
    /// <summary>The members in ascending order of ids; a new list after each change.</summary>
    IReadOnlyList<ClusterMember> Members { get; }

    /// <summary>Raft's configuration as of the same entry as the members: who votes and who learns.</summary>
    ConfState Configuration { get; }

    /// <summary>
    /// The members whose last change is an update that calls them learners. Older releases of etcd list them so, even
    /// if they vote. A snapshot does not record this.
    /// </summary>
    IReadOnlyList<MemberId> UpdatedAsLearners { get; }

    /// <summary>The cluster version; empty until it is determined.</summary>
    string Version { get; }

    /// <inheritdoc cref="MembershipView.IsVersionRestored"/>
    bool IsVersionRestored { get; }

    string DowngradeTarget { get; }

    /// <summary>Whether a member was permanently removed.</summary>
    bool IsRemoved(MemberId id);

    bool IsLearner(MemberId id);

    bool TryFind(MemberId id, out ClusterMember found);
}
