using Netcd.Base;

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

    /// <summary>A replacement needs a leader, and a member that serves.</summary>
    internal static string Advice(RepairObstacle obstacle, MemberOptions options, bool hasSoundVoter, bool hasLeader)
    {
        const string StartOthers = "start the members that are down, and it tries again";
        if (!hasSoundVoter)
        {
            return $"{StartOthers}. It also serves again if its database turns out to be sound. Otherwise stop it. "
                + SalvageAdvice(options.DataDirectory, options.WalDirectory);
        }

        return !hasLeader ? StartOthers : obstacle switch
        {
            RepairObstacle.Off => "start it with --auto-repair, or run: ",
            RepairObstacle.Returned => "give it a sound disk, and run: ",
            RepairObstacle.Disk => "make room, and it tries again. If the disk fails, give it another, and run: ",
            _ => $"{StartOthers}. If that does not help, run: ",
        } + ReplaceCommand(options.Name);
    }

    internal static string ReplaceCommand(string name) => $"etcdctl member replace {ShellText.Quote(name)}";
}
