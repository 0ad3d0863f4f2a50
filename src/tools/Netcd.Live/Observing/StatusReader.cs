using System.Globalization;
using Netcd.Doctor.Observed;
using Netcd.Proto.EtcdServer;

namespace Netcd.Live.Observing;

/// <summary>Turns etcd's messages into observations.</summary>
internal static class StatusReader
{
    public static StatusSample Read(StatusResponse status, double at)
    {
        var header = status.Header ?? new ResponseHeader();
        return new StatusSample
        {
            At = at,
            ClusterId = Hex(header.ClusterId),
            MemberId = Hex(header.MemberId),
            Version = status.Version,
            HasLeader = status.Leader != 0,
            IsLeader = status.Leader != 0 && status.Leader == header.MemberId,
            IsLearner = status.IsLearner,
            Term = (long)status.RaftTerm,
            CommittedIndex = (long)status.RaftIndex,
            AppliedIndex = (long)status.RaftAppliedIndex,
            Revision = header.Revision,
            SizeBytes = status.DbSize,
            InUseBytes = status.DbSizeInUse,
            QuotaBytes = status.DbSizeQuota,
            Alarms = [.. status.Errors.SelectMany(AlarmsIn)],
        };
    }

    /// <summary>Reads a status from the pages that need no login.</summary>
    public static StatusSample Read(MetricsSample metrics, WebPage? health)
    {
        long Number(string name) => (long)(metrics.Value(name) ?? 0);
        return new StatusSample
        {
            At = metrics.At,
            MemberId = metrics.MemberId(),
            Version = metrics.Info(MetricNames.Version, "server_version"),
            HasLeader = Number(MetricNames.HasLeader) == 1,
            IsLeader = Number(MetricNames.IsLeader) == 1,
            IsLearner = Number(MetricNames.IsLearner) == 1,
            CommittedIndex = Number(MetricNames.Committed),
            AppliedIndex = Number(MetricNames.Applied),
            Revision = Number(MetricNames.Revision),
            SizeBytes = Number(MetricNames.Size),
            InUseBytes = Number(MetricNames.InUse),
            Alarms = health?.Field("reason")?.Split(' ') is ["ALARM", var kind, ..] ? [new RaisedAlarm(kind, "0")] : [],
        };
    }

    public static ListedMember Read(Member member) => new(
        Hex(member.ID),
        member.Name,
        [.. member.PeerURLs.Select(EndpointText.WithoutCredentials)],
        [.. member.ClientURLs.Select(EndpointText.WithoutCredentials)],
        member.IsLearner);

    public static string Hex(ulong id) => id.ToString("x", CultureInfo.InvariantCulture);

    // The status has an alarm as "memberID:123 alarm:NOSPACE", without the first part for member 0. Listing the alarms
    // with their own call would need a quorum.
    private static IEnumerable<RaisedAlarm> AlarmsIn(string error)
    {
        var words = error.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        string? Field(string name) =>
            Array.Find(words, word => word.StartsWith(name, StringComparison.Ordinal))?[name.Length..];
        var id = ulong.TryParse(Field("memberID:"), CultureInfo.InvariantCulture, out var number) ? number : 0;
        return Field("alarm:") is { } kind ? [new RaisedAlarm(kind, Hex(id))] : [];
    }
}
