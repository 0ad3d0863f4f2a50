using Netcd.Base;

namespace Netcd.State.Machine;

/// <summary>
/// A member of the cluster, as MemberList returns it. Name and client URLs are empty until its first start.
/// </summary>
public sealed record ClusterMember(
    MemberId Id,
    string Name,
    IReadOnlyList<string> PeerUrls,
    IReadOnlyList<string> ClientUrls,
    bool IsLearner);
