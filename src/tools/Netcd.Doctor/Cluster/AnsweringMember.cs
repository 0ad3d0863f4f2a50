using Netcd.Doctor.Observed;

namespace Netcd.Doctor.Cluster;

/// <summary>A member that gave its status.</summary>
internal sealed record AnsweringMember(MemberView Member, EndpointObservation Seen, StatusSample Status)
{
    // With fewer local reads the sample was too short, or the observer too slow, to blame the member.
    private const int LocalReadsMin = 4;

    public string Id => Member.Id;

    /// <summary>A proxy may have sent the first status in the name of another member.</summary>
    public StatusSample FirstStatus => Seen.Statuses.First(status => status.MemberId == Id);

    /// <summary>The pages of this member, oldest first. A load balancer may have sent those of others.</summary>
    public IReadOnlyList<MetricsSample> Pages { get; } =
        [.. Seen.Metrics.Where(page => page.MemberId() == Member.Id)];

    /// <summary>Zero if it is unknown, and negative if there is none.</summary>
    public long QuotaBytes => (long?)Metric(MetricNames.Quota) ?? Status.QuotaBytes;

    /// <summary>Whether it answered, but confirmed no linearizable read at the end.</summary>
    public bool FailsReads => Seen.QuorumReads is { Failure.Kind: not FailureKind.Denied } reads
        && (reads.Seconds.Count > 0 || Seen.LocalReads is null or { Seconds.Count: >= LocalReadsMin });

    /// <summary>
    /// Whether it saw no election during the sample. Calls that waited for one say nothing about speed.
    /// </summary>
    public bool IsCalm => FirstStatus.HasLeader && FirstStatus.Term == Status.Term;

    /// <summary>Returns the last value of a metric; null if it is unknown.</summary>
    public double? Metric(string name) => Pages is [.., var last] ? last.Value(name) : null;

    /// <summary>Returns by how much a series grew during the sample; null without two pages.</summary>
    public double? Growth(string series) =>
        Pages is [var first, .., var last] ? (last.Value(series) ?? 0) - (first.Value(series) ?? 0) : null;

    /// <summary>Returns the bytes of a peer's messages during the sample; null without two pages.</summary>
    public double? BytesFrom(MemberView peer) => Growth($"{MetricNames.PeerBytes}{{From=\"{peer.Id}\"}}");

    /// <summary>Returns the seconds since the time in a metric; null if that is unknown or zero.</summary>
    public double? SecondsSince(string name, DateTimeOffset start) => Metric(name) is > 0 and var then
        ? Math.Max(0, start.ToUnixTimeSeconds() + Status.At + (Seen.Clock?.SecondsMin ?? 0) - then)
        : null;

    public override string ToString() => Member.ToString();
}
