namespace Netcd.Client;

/// <summary>Lists and changes the cluster's members. <see cref="ClusterClient"/> implements it.</summary>
/// <example>
/// In a test with NSubstitute:
/// <code>
/// cluster.MemberListAsync().Returns(new MemberListResponse());
/// </code>
/// </example>
public interface IClusterClient
{
    /// <summary>Returns the members.</summary>
    /// <param name="isLinearizable">If false, one member answers from its own list, which may be outdated.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    Task<MemberListResponse> MemberListAsync(bool isLinearizable = true, CancellationToken cancellationToken = default);

    /// <summary>Adds a member. Start its process afterwards.</summary>
    Task<MemberAddResponse> MemberAddAsync(
        IEnumerable<string> peerUrls, bool isLearner = false, CancellationToken cancellationToken = default);

    /// <summary>Removes a member.</summary>
    Task<MemberRemoveResponse> MemberRemoveAsync(ulong id, CancellationToken cancellationToken = default);

    /// <summary>Changes a member's peer URLs.</summary>
    Task<MemberUpdateResponse> MemberUpdateAsync(
        ulong id, IEnumerable<string> peerUrls, CancellationToken cancellationToken = default);

    /// <summary>Promotes a learner to a voting member.</summary>
    Task<MemberPromoteResponse> MemberPromoteAsync(ulong id, CancellationToken cancellationToken = default);
}
