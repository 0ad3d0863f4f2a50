using System.Runtime.CompilerServices;
using Netcd.Client.Calls;

namespace Netcd.Client;

/// <summary>
/// Status, alarms, snapshots and other maintenance. Methods for a single member take its endpoint; null means any
/// endpoint of the client.
/// </summary>
/// <example>
/// <code>
/// foreach (var endpoint in client.Endpoints)
/// {
///     var status = await client.Maintenance.StatusAsync(endpoint);
///     Console.WriteLine($"{endpoint} {status.Version} {status.DbSize}");
/// }
/// </code>
/// </example>
public sealed class MaintenanceClient : IMaintenanceClient
{
    private const string SnapshotPath = "/etcdserverpb.Maintenance/Snapshot";

    private static readonly ClientMethod<StatusResponse> StatusRpc =
        new("/etcdserverpb.Maintenance/Status", StatusResponse.Parser, RetryClass.Repeatable);

    private static readonly ClientMethod<AlarmResponse> AlarmRpc =
        new("/etcdserverpb.Maintenance/Alarm", AlarmResponse.Parser, RetryClass.Repeatable);

    private static readonly ClientMethod<DefragmentResponse> DefragmentRpc =
        new("/etcdserverpb.Maintenance/Defragment", DefragmentResponse.Parser, RetryClass.Once);

    private static readonly ClientMethod<HashResponse> HashRpc =
        new("/etcdserverpb.Maintenance/Hash", HashResponse.Parser, RetryClass.Repeatable);

    private static readonly ClientMethod<HashKVResponse> HashKvRpc =
        new("/etcdserverpb.Maintenance/HashKV", HashKVResponse.Parser, RetryClass.Repeatable);

    private static readonly ClientMethod<MoveLeaderResponse> MoveLeaderRpc =
        new("/etcdserverpb.Maintenance/MoveLeader", MoveLeaderResponse.Parser, RetryClass.Repeatable);

    private static readonly ClientMethod<DowngradeResponse> DowngradeRpc =
        new("/etcdserverpb.Maintenance/Downgrade", DowngradeResponse.Parser, RetryClass.Once);

    private readonly EtcdClient _client;

    internal MaintenanceClient(EtcdClient client) => _client = client;

    /// <inheritdoc/>
    public Task<StatusResponse> StatusAsync(string? endpoint = null, CancellationToken cancellationToken = default) =>
        _client.CallAtAsync(endpoint, StatusRpc, new StatusRequest(), cancellationToken);

    /// <inheritdoc/>
    public Task<DefragmentResponse> DefragmentAsync(
        string? endpoint = null, CancellationToken cancellationToken = default) =>
        _client.CallAtAsync(endpoint, DefragmentRpc, new DefragmentRequest(), cancellationToken);

    /// <inheritdoc/>
    public Task<HashResponse> HashAsync(string? endpoint = null, CancellationToken cancellationToken = default) =>
        _client.CallAtAsync(endpoint, HashRpc, new HashRequest(), cancellationToken);

    /// <inheritdoc/>
    public Task<HashKVResponse> HashKvAsync(
        string? endpoint = null, long revision = 0, CancellationToken cancellationToken = default) =>
        _client.CallAtAsync(endpoint, HashKvRpc, new HashKVRequest { Revision = revision }, cancellationToken);

    /// <inheritdoc/>
    public Task<AlarmResponse> AlarmListAsync(CancellationToken cancellationToken = default) =>
        AlarmAsync(new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Get }, cancellationToken);

    /// <inheritdoc/>
    public async Task<AlarmResponse> AlarmDisarmAsync(
        ulong memberId = 0, AlarmType alarm = AlarmType.None, CancellationToken cancellationToken = default)
    {
        if (memberId != 0 || alarm != AlarmType.None)
        {
            return await AlarmAsync(
                new AlarmRequest
                {
                    Action = AlarmRequest.Types.AlarmAction.Deactivate, MemberID = memberId, Alarm = alarm,
                },
                cancellationToken).ConfigureAwait(false);
        }

        var all = await AlarmListAsync(cancellationToken).ConfigureAwait(false);
        var answer = new AlarmResponse();
        foreach (var one in all.Alarms)
        {
            // Without a member and a type, this method would call itself forever.
            if (one.MemberID != 0 || one.Alarm != AlarmType.None)
            {
                var ended = await AlarmDisarmAsync(one.MemberID, one.Alarm, cancellationToken).ConfigureAwait(false);
                answer.Alarms.AddRange(ended.Alarms);
            }
        }

        return answer;
    }

    /// <inheritdoc/>
    public Task<AlarmResponse> AlarmAsync(AlarmRequest request, CancellationToken cancellationToken = default) =>
        _client.CallAsync(AlarmRpc, request, cancellationToken);

    /// <inheritdoc/>
    public Task<MoveLeaderResponse> MoveLeaderAsync(
        ulong memberId, CancellationToken cancellationToken = default) =>
        _client.CallAsync(MoveLeaderRpc, new MoveLeaderRequest { TargetID = memberId }, cancellationToken);

    /// <inheritdoc/>
    public Task<DowngradeResponse> DowngradeAsync(
        DowngradeRequest.Types.DowngradeAction action, string version, CancellationToken cancellationToken = default) =>
        _client.CallAsync(DowngradeRpc, new DowngradeRequest { Action = action, Version = version }, cancellationToken);

    /// <inheritdoc/>
    public async IAsyncEnumerable<SnapshotResponse> SnapshotAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await foreach (var part in SnapshotMessagesAsync(cancellationToken).ConfigureAwait(false))
        {
            yield return SnapshotResponse.Parser.ParseFrom(part.Span);
        }
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<SnapshotPart> SnapshotPartsAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await foreach (var part in SnapshotMessagesAsync(cancellationToken).ConfigureAwait(false))
        {
            yield return SnapshotPart.Read(part);
        }
    }

    private IAsyncEnumerable<ReadOnlyMemory<byte>> SnapshotMessagesAsync(CancellationToken cancellationToken) =>
        AnswerStream.ReadAsync(
            _client, SnapshotPath, new SnapshotRequest(), SnapshotResponse.Parser, cancellationToken);
}
