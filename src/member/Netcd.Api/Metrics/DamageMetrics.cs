using Netcd.Server;
using Netcd.State.Directory.Damage;
using Netcd.Web.Metrics;

namespace Netcd.Api.Metrics;

/// <summary>The metrics of damage, quarantine and repair. etcd has none of them.</summary>
internal static class DamageMetrics
{
    public static void Add(MetricsPage page, IMember member)
    {
        var (damage, state) = (member.Damage, member.State);
        page.AddGauges(
            "netcd_damaged",
            "Whether this member knows of damage in its files.",
            () =>
            [
                (MetricsPage.Labels(("file", "database")), damage.Mark.Database is null ? 0 : 1),
                (MetricsPage.Labels(("file", "log")), damage.Mark.Log is null ? 0 : 1),
            ]);
        page.AddGauge(
            "netcd_quarantined", "Whether it serves no clients because of that.", () => state.IsQuarantined ? 1 : 0);
        page.AddGauges(
            "netcd_repair_delayed",
            "Why a member in quarantine does not repair its database.",
            () => Enum.GetValues<RepairObstacle>().Where(static one => one != RepairObstacle.None).Select(one =>
                (MetricsPage.Labels(("reason", one.ToString().ToLowerInvariant())), damage.Obstacle == one ? 1.0 : 0)));
        page.AddGauge(
            "netcd_last_repair_timestamp_seconds",
            "When the database was last replaced with a peer's; 0 if it never was.",
            () => damage.Mark.RepairedAt?.ToUnixTimeSeconds() ?? 0);
        page.AddGauge(
            "netcd_last_scrub_timestamp_seconds",
            "When a scrub of the database last ended; 0 if none has since the start.",
            () => member.Store.Metrics.LastScrubUnixSeconds);
    }
}
