using Netcd.Backup.Format;
using Netcd.Client;
using Netcd.Proto.EtcdServer;

namespace Netcd.Recording;

/// <summary>The cluster's revision with a member's status.</summary>
/// <param name="ClusterId">The cluster's ID in hex.</param>
/// <param name="Latest">The cluster had no later revision at this time.</param>
/// <param name="IndexLeadMin">The Raft index less the revision is at least this.</param>
/// <param name="IndexLeadMax">It is at most this.</param>
/// <param name="DatabaseBytes">The size of the member's database.</param>
/// <param name="QuotaBytes">Its quota; 0 if it does not report one.</param>
/// <param name="Version">Its version.</param>
internal sealed record SourceState(
    string ClusterId, ClusterMoment Latest, long IndexLeadMin, long IndexLeadMax, long DatabaseBytes, long QuotaBytes,
    string Version)
{
    /// <summary>A read that costs nothing. Do not change it.</summary>
    public static readonly RangeRequest Probe = new()
    {
        Key = Google.Protobuf.ByteString.CopyFromUtf8("netcd-backup"),
        CountOnly = true,
    };

    /// <summary>Asks with a linearizable read, so a member that is behind or cut off gives no old answer.</summary>
    public static async Task<(string ClusterId, ClusterMoment Latest)> ReadRevisionAsync(
        EtcdClient member, SteadyClock clock, CancellationToken cancellation)
    {
        var start = clock.Now();
        var header = (await member.Kv.RangeAsync(Probe, cancellation)).Header;
        return ($"{header.ClusterId:x}", new ClusterMoment(header.Revision, start));
    }

    public static async Task<SourceState> ReadAsync(
        EtcdClient member, SteadyClock clock, CancellationToken cancellation)
    {
        // No call gives the index and the revision of one instant, so the revision is read between two indexes.
        var before = await member.Maintenance.StatusAsync(cancellationToken: cancellation);
        var (cluster, latest) = await ReadRevisionAsync(member, clock, cancellation);
        var after = await member.Maintenance.StatusAsync(cancellationToken: cancellation);
        return new SourceState(
            cluster, latest, (long)before.RaftAppliedIndex - latest.Revision, (long)after.RaftIndex - latest.Revision,
            after.DbSize, after.DbSizeQuota, after.Version);
    }

    /// <summary>Returns why the cluster does not continue a timeline; null if it may.</summary>
    public string? Contradicts(ClusterPosition position) =>
        ClusterId != position.ClusterId ? $"the cluster's ID is {ClusterId}, and was {position.ClusterId}"
        : Latest.Revision < position.Revision
            ? $"the cluster's revision fell from {position.Revision} to {Latest.Revision}"
        : IndexLeadMax < position.IndexLead ? "the cluster has a new log, as after a restore"
        : null;

    /// <summary>The start of a new timeline.</summary>
    public ClusterPosition ToPosition() => new()
    {
        ClusterId = ClusterId,
        Revision = Latest.Revision,
        RevisionMark = "",
        IndexLead = IndexLeadMin,
        Current = Latest.Time,
        DatabaseBytes = DatabaseBytes,
        QuotaBytes = QuotaBytes,
    };
}
