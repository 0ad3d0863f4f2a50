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

    /// <summary>A change of members needs a leader and a sound voter. A replacement needs all others.</summary>
    /// <param name="obstacle">Why the member is not repaired.</param>
    /// <param name="core">The member.</param>
    /// <param name="soundVoters">How many other voters answer, and have a sound and recent database.</param>
    /// <param name="hasLeader">Whether the member's log keeps up with a leader.</param>
    internal static string Advice(RepairObstacle obstacle, MemberCore core, int soundVoters, bool hasLeader)
    {
        var (options, others) = (core.Options, core.Cluster.Configuration.Voters.Count(id => id != core.Id));
        var first = obstacle switch
        {
            RepairObstacle.Off => "start it with --auto-repair",
            RepairObstacle.Returned => "give it a sound disk",
            RepairObstacle.Disk => "make room, and it tries again. If the disk fails, give it another",
            _ => "it tries again by itself",
        } + (soundVoters < others || !hasLeader ? ". Start any members that are down" : "");
        return soundVoters == 0
            ? $"{first}. It also serves again if its database turns out to be sound. Otherwise stop it. "
                + SalvageAdvice(options.DataDirectory, options.WalDirectory)
            : !hasLeader ? first
            : soundVoters < others
            ? $"{first}. If they are in quarantine too, remove this one, and add it again when the rest serve; "
                + $"run: etcdctl member remove {core.Id}"
            : $"{first}. If it stays in quarantine, run: {ReplaceCommand(options.Name)}";
    }

    internal static string ReplaceCommand(string name) => $"etcdctl member replace {ShellText.Quote(name)}";
}
