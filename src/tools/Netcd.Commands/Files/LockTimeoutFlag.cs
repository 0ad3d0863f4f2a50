using Netcd.CommandLine;
using Netcd.Offline;

namespace Netcd.Commands.Files;

/// <summary>The flag <c>--timeout</c>. Source: etcd 3.7's etcdutl/ctl.go.</summary>
public static class LockTimeoutFlag
{
    private const string Name = "timeout";

    public static void AddTo(Command root, ToolsRelease release) => root.PersistentFlags.Duration(
        Name, release.LockTimeout ?? TimeSpan.Zero,
        "time to wait to obtain a file lock on db file, 0 to block indefinitely")
        .IsHidden = !release.ShowsAdditionsOf(7);

    /// <summary>Returns the value for <see cref="OfflineTools.LockTimeout"/>. etcdctl does not have the flag.</summary>
    internal static TimeSpan? Of(Invocation invocation) => invocation.Flags.Find(Name) switch
    {
        null => null,
        { IsChanged: true } => invocation.Duration(Name),
        _ => invocation.Release.LockTimeout,
    };
}
