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
