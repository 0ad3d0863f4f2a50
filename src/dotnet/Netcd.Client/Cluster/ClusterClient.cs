using Netcd.Client.Calls;

namespace Netcd.Client;

/// <summary>Lists and changes the cluster's members.</summary>
/// <example>
/// <code>
/// var answer = await client.Cluster.MemberListAsync();
/// foreach (var member in answer.Members)
/// {
///     Console.WriteLine($"{member.ID:x} {member.Name} {string.Join(',', member.ClientURLs)}");
/// }
/// </code>
/// </example>
public sealed class ClusterClient : IClusterClient
{
    private static readonly ClientMethod<MemberListResponse> ListRpc =
        new("/etcdserverpb.Cluster/MemberList", MemberListResponse.Parser, RetryClass.Repeatable);

    private static readonly ClientMethod<MemberAddResponse> AddRpc =
        new("/etcdserverpb.Cluster/MemberAdd", MemberAddResponse.Parser, RetryClass.Once);

    private static readonly ClientMethod<MemberRemoveResponse> RemoveRpc =
        new("/etcdserverpb.Cluster/MemberRemove", MemberRemoveResponse.Parser, RetryClass.Once);

    private static readonly ClientMethod<MemberUpdateResponse> UpdateRpc =
        new("/etcdserverpb.Cluster/MemberUpdate", MemberUpdateResponse.Parser, RetryClass.Once);

    private static readonly ClientMethod<MemberPromoteResponse> PromoteRpc =
        new("/etcdserverpb.Cluster/MemberPromote", MemberPromoteResponse.Parser, RetryClass.Once);

    private readonly EtcdClient _client;

    internal ClusterClient(EtcdClient client) => _client = client;

    /// <inheritdoc/>
    public Task<MemberListResponse> MemberListAsync(
        bool isLinearizable = true, CancellationToken cancellationToken = default) =>
        _client.CallAsync(ListRpc, new MemberListRequest { Linearizable = isLinearizable }, cancellationToken);

    /// <inheritdoc/>
    public Task<MemberAddResponse> MemberAddAsync(
        IEnumerable<string> peerUrls, bool isLearner = false, CancellationToken cancellationToken = default) =>
        _client.CallAsync(
            AddRpc, new MemberAddRequest { PeerURLs = { peerUrls }, IsLearner = isLearner }, cancellationToken);

    /// <inheritdoc/>
    public Task<MemberRemoveResponse> MemberRemoveAsync(ulong id, CancellationToken cancellationToken = default) =>
        _client.CallAsync(RemoveRpc, new MemberRemoveRequest { ID = id }, cancellationToken);

    /// <inheritdoc/>
    public Task<MemberUpdateResponse> MemberUpdateAsync(
        ulong id, IEnumerable<string> peerUrls, CancellationToken cancellationToken = default) =>
        _client.CallAsync(
            UpdateRpc, new MemberUpdateRequest { ID = id, PeerURLs = { peerUrls } }, cancellationToken);

    /// <inheritdoc/>
    public Task<MemberPromoteResponse> MemberPromoteAsync(ulong id, CancellationToken cancellationToken = default) =>
        _client.CallAsync(PromoteRpc, new MemberPromoteRequest { ID = id }, cancellationToken);
}
