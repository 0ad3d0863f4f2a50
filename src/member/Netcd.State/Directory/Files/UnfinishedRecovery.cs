using Netcd.Disk;

namespace Netcd.State.Directory.Files;

/// <summary>
/// The folder that lies among the log's segments while <c>etcdutl recover</c> changes a member's files. It has the name
/// of the last segment of every log, so Go etcd and earlier releases fail to read it, and do not start either.
/// </summary>
public static class UnfinishedRecovery
{
    public const string Reason = "a recovery was not finished";

    /// <exception cref="MemberStartException">The files are neither the old ones nor the new ones.</exception>
    public static void Refuse(IDisk disk, DataLayout layout)
    {
        if (disk.DirectoryExists(layout.RecoveryBarrier))
        {
            throw new MemberStartException($"{Reason} in {layout.Root}: run etcdutl recover again");
        }
    }
}
