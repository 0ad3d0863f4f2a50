namespace Netcd.Client;

/// <summary>Status, alarms, snapshots and other maintenance. <see cref="MaintenanceClient"/> implements it.</summary>
/// <example>
/// In a test with NSubstitute:
/// <code>
/// maintenance.StatusAsync().Returns(new StatusResponse { DbSize = 4096 });
/// </code>
/// </example>
public interface IMaintenanceClient
{
    /// <summary>Returns a member's status.</summary>
    Task<StatusResponse> StatusAsync(string? endpoint = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Defragments a member's database, which returns free space to the file system. The member answers no requests in
    /// the meantime.
    /// </summary>
    Task<DefragmentResponse> DefragmentAsync(string? endpoint = null, CancellationToken cancellationToken = default);

    /// <summary>Returns the hash of a member's whole database.</summary>
    Task<HashResponse> HashAsync(string? endpoint = null, CancellationToken cancellationToken = default);

    /// <summary>Returns the hash of a member's keys up to a revision; 0 means the latest.</summary>
    Task<HashKVResponse> HashKvAsync(
        string? endpoint = null, long revision = 0, CancellationToken cancellationToken = default);

    /// <summary>Returns all alarms.</summary>
    Task<AlarmResponse> AlarmListAsync(CancellationToken cancellationToken = default);

    /// <summary>Disarms an alarm. Member 0 without a type disarms all alarms.</summary>
    Task<AlarmResponse> AlarmDisarmAsync(
        ulong memberId = 0, AlarmType alarm = AlarmType.None, CancellationToken cancellationToken = default);

    /// <summary>Lists or changes alarms with etcd's request message.</summary>
    Task<AlarmResponse> AlarmAsync(AlarmRequest request, CancellationToken cancellationToken = default);

    /// <summary>
    /// Transfers the leadership to a member. The call must go to the leader: use <see cref="EtcdClient.ForEndpoint"/>.
    /// </summary>
    Task<MoveLeaderResponse> MoveLeaderAsync(ulong memberId, CancellationToken cancellationToken = default);

    /// <summary>Validates, starts or cancels a downgrade of the cluster.</summary>
    Task<DowngradeResponse> DowngradeAsync(
        DowngradeRequest.Types.DowngradeAction action, string version, CancellationToken cancellationToken = default);

    /// <summary>
    /// Returns a copy of a member's database in parts. The last part is the SHA-256 of the others. The client tries
    /// other endpoints until it has received the first part. After that, an error ends the copy, because the files of
    /// other members differ.
    /// </summary>
    /// <example>
    /// <code>
    /// await foreach (var part in client.Maintenance.SnapshotAsync())
    /// {
    ///     await file.WriteAsync(part.Blob.Memory);
    /// }
    /// </code>
    /// </example>
    IAsyncEnumerable<SnapshotResponse> SnapshotAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Returns the database like <see cref="SnapshotAsync"/>, but without copying each part. A part is valid only until
    /// the next one is read.
    /// </summary>
    /// <example>
    /// <code>
    /// await foreach (var part in client.Maintenance.SnapshotPartsAsync())
    /// {
    ///     await file.WriteAsync(part.Blob);
    /// }
    /// </code>
    /// </example>
    IAsyncEnumerable<SnapshotPart> SnapshotPartsAsync(CancellationToken cancellationToken = default);
}
