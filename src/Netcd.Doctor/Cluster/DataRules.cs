using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Cluster;

/// <summary>Whether the members hold the same data.</summary>
internal static class DataRules
{
    public static IEnumerable<RuleResult> CorruptAlarm(ClusterView cluster)
    {
        var ids = cluster.Answering.SelectMany(static one => one.Status.Alarms)
            .Where(static alarm => alarm.Kind == RaisedAlarm.Corrupt).Select(static alarm => alarm.MemberId)
            .Distinct(StringComparer.Ordinal).ToList();
        if (ids.Count == 0)
        {
            yield break;
        }

        yield return new Finding(
            "corrupt", Severity.Critical, "The CORRUPT alarm is raised: the members' data differs.")
        {
            Evidence =
            [
                .. ids.Select(id => id == "0"
                    ? "The alarm names no member, because no majority agreed."
                    : $"The alarm names {cluster.NameOf(id)}."),
            ],
            Consequence = "The cluster refuses all reads and writes.",
            Next =
            [
                new("Find the member whose hash differs.", cluster.Etcdctl("endpoint hashkv --cluster")),
                new("Replace that member. Then disarm the alarm.", cluster.Etcdctl("alarm disarm")),
            ],
        };
    }
}
