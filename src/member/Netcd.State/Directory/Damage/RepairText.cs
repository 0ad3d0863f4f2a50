using Netcd.Base;

namespace Netcd.State.Directory.Damage;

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

    /// <param name="name">The member.</param>
    /// <param name="cluster">Its cluster; null if the log has not told.</param>
    public static string ReplaceCommand(string name, ulong? cluster) =>
        $"etcdctl member replace {ShellText.Quote(name)}{(cluster is { } id ? $" --expect-cluster={id:x}" : "")}";
}

/// <summary>Why a member in quarantine does not fetch a database.</summary>
public enum RepairObstacle
{
    None,

    /// <summary>--auto-repair is off.</summary>
    Off,

    /// <summary>The damage has returned within a day after a repair.</summary>
    Returned,

    /// <summary>The log does not keep up with a leader: there is none, or the log has lost entries.</summary>
    Log,

    /// <summary>No peer can send a database that is confirmed, or that another agrees with.</summary>
    Peers,

    /// <summary>The disk has no room for another database, or fails.</summary>
    Disk,
}
