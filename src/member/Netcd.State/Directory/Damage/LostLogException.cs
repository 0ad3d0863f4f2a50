using Netcd.Base;

namespace Netcd.State.Directory.Damage;

/// <summary>
/// Ends a member whose leader counts on entries that its log lacks. The text begins like that of etcd's panic.
/// </summary>
public sealed class LostLogException(LogIndex acknowledged, LogIndex last, string name, ulong cluster)
    : Exception(TextOf(acknowledged, last, name, cluster))
{
    public const string Beginning = "tocommit(";

    internal static string TextOf(LogIndex acknowledged, LogIndex last, string name, ulong cluster) =>
        $"{Beginning}{acknowledged}) is out of range [lastIndex({last})]. Was the raft log corrupted, truncated, or "
        + "lost? The data directory is empty or outdated. Check --data-dir, and that its disk is mounted. If the data "
        + $"is lost, run: {RepairText.ReplaceCommand(name, cluster)}";
}
