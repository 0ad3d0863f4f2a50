using Netcd.Base;
using Netcd.Server.Shared;

namespace Netcd.Server.Damage;

/// <summary>What an operator is told about a <see cref="RepairObstacle"/>.</summary>
public static class RepairText
{
    public static string Reason(RepairObstacle obstacle) => obstacle switch
    {
        RepairObstacle.None => "it is being repaired",
        RepairObstacle.Off => "--auto-repair is off",
        RepairObstacle.Returned => "the damage has returned within a day after a repair",
        RepairObstacle.Log => "its log does not keep up with a leader",
        RepairObstacle.Peers => "it needs a netcd member whose data is confirmed, or agrees with a second's",
        _ => "its disk cannot take another database",
    };

    /// <summary>Whether a start has failed because the member's files are damaged, missing or outdated.</summary>
    public static bool NeedsSalvage(Exception? failure) => failure switch
    {
        // A file that cannot be read may be sound.
        null or IOException => false,
        CorruptionException or MemberStartException { NeedsDatabase: true } => true,
        MemberStartException { IsLogBehind: true } => true,
        _ => NeedsSalvage(failure.InnerException),
    };

    /// <summary>The last resort for such a member.</summary>
    public static string SalvageAdvice(string dataDirectory, string? walDirectory) =>
        $"If no other member has the data, run: etcdutl salvage --data-dir={ShellText.Quote(dataDirectory)} "
        + (string.IsNullOrEmpty(walDirectory) ? "" : $"--wal-dir={ShellText.Quote(walDirectory)} ")
        + "--out=salvaged.db";

    /// <summary>A change of members needs a sound leader. A replacement needs all other voters.</summary>
    /// <param name="obstacle">Why the member is not repaired.</param>
    /// <param name="core">The member.</param>
    /// <param name="sound">The other members that answer, and are not in quarantine. Empty unless one leads.</param>
    internal static string Advice(RepairObstacle obstacle, MemberCore core, List<MemberId> sound)
    {
        var (options, voters) = (core.Options, core.Cluster.Configuration.Voters);
        var missing = voters.Where(id => id != core.Id && !sound.Contains(id)).ToList();
        var first = obstacle switch
        {
            RepairObstacle.Off => "start it with --auto-repair",
            RepairObstacle.Returned => "give it a sound disk",
            RepairObstacle.Disk => "make room, and it tries again. If the disk fails, give it another",
            _ => "it tries again by itself",
        } + (missing.Count > 0 ? ". Start any members that are down" : "");
        if (sound.Count > 0)
        {
            return missing.Count == 0
                ? $"{first}. If it stays in quarantine, run: {ReplaceCommand(options.Name, core.ClusterId)}"
                : $"{first}. If they are in quarantine too, remove this one, and add it again when the rest serve; "
                    + $"with netcd's etcdctl, run: etcdctl member remove {core.Id} --expect-cluster={core.ClusterId:x}";
        }

        // Of two voters, each has all committed entries. The only voter can go on with a damaged value.
        var hasGrown = voters.Count == 2 && missing is [var added]
            && core.Cluster.TryFind(added, out var member) && member.Name.Length == 0;
        return first
            + (core.Damage.Mark.ShowsInChecksums ? ". It may also serve again if its database turns out sound" : "")
            + (hasGrown
                ? ". If the new voter cannot join, stop both, and start this one once with --force-new-cluster. "
                    + "If that fails, keep it stopped. "
                : ". If no sound member takes the lead, stop this one. ")
            + SalvageAdvice(options.DataDirectory, options.WalDirectory);
    }

    /// <param name="name">The member.</param>
    /// <param name="cluster">Its cluster; null if the log has not told.</param>
    internal static string ReplaceCommand(string name, ulong? cluster) =>
        $"etcdctl member replace {ShellText.Quote(name)}{(cluster is { } id ? $" --expect-cluster={id:x}" : "")}";
}
