using Netcd.Disk;
using Netcd.Server.Boot;

namespace Netcd.Server.Opening;

/// <summary>
/// The folder that lies among the log's segments while <c>etcdutl recover</c> changes a member's files. It has the name
/// of the last segment of every log, so Go etcd and earlier releases fail to read it, and do not start either.
/// </summary>
internal static class UnfinishedRecovery
{
    internal const string Reason = "a recovery was not finished";

    internal static string Barrier(DataLayout layout) => $"{layout.Wal}/ffffffffffffffff-0000000000000000.wal";

    /// <exception cref="MemberStartException">The files are neither the old ones nor the new ones.</exception>
    internal static void Refuse(IDisk disk, DataLayout layout)
    {
        if (disk.DirectoryExists(Barrier(layout)))
        {
            throw new MemberStartException($"{Reason} in {layout.Root}: run etcdutl recover again");
        }
    }
}
