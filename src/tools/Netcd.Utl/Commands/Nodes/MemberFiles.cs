using Netcd.Disk;
using Netcd.Offline;
using Netcd.Offline.Recovering;
using Netcd.Setup.Nodes;

namespace Netcd.Utl.Commands.Nodes;

/// <summary>Moves a member's files without deleting any. Each move is durable before the next one.</summary>
internal static class MemberFiles
{
    private const string TurnFile = "/var/lib/etcd-node.lock";

    private static RealDisk Disk => RealDisk.Instance;

    public static MemberRecovery Of(string data, string log) =>
        new(new OfflineTools(Disk), data, log is "" ? null : log);

    /// <summary>Whether a process has locked the database or the log.</summary>
    public static bool IsInUse(string data, string log) => Of(data, log).IsInUse;

    /// <exception cref="NodeException">Another command moves data.</exception>
    public static IDiskFile TakeTurn()
    {
        var turn = Disk.Open(TurnFile, DiskOpenMode.OpenOrCreate);
        if (!turn.TryLock(DiskLock.Flock))
        {
            turn.Dispose();
            throw new NodeException("another etcdutl node is moving data on this machine. Nothing was changed");
        }

        return turn;
    }

    /// <summary>Returns the steps that leave a stopped member without data.</summary>
    /// <remarks>The log comes last. Without it, a member would join on the old database.</remarks>
    public static IEnumerable<NodeStep> MoveAside(NodeMember member) =>
        from path in new[] { $"{member.DataDirectory}/member", member.WalDirectory }
        where path.Length > 0
        select NodeStep.Of($"Move {path} to {Path.GetFileName(path)}.old, if it is there.", () =>
        {
            if (IsInUse(member.DataDirectory, member.WalDirectory))
            {
                throw new NodeException($"{member.DataDirectory} is in use again, so {path} stays as it is");
            }

            // The member may have written it since the plan was made. A mount point has to be emptied by hand.
            if (Directory.Exists(path)
                && Directory.EnumerateFileSystemEntries(path).Any(one => one != $"{path}/lost+found"))
            {
                Move(path, $"{path}.old");
            }
        });

    /// <summary>Renames a file or folder. One that has the new name gets a number, as with mv --backup.</summary>
    public static void Move(string from, string to)
    {
        if (Path.Exists(to) && Path.Exists(from))
        {
            var number = Enumerable.Range(1, int.MaxValue).First(one => !Path.Exists($"{to}.~{one}~"));
            Disk.Rename(to, $"{to}.~{number}~");
        }

        Disk.Rename(from, to);
        Disk.SyncDirectory(Path.GetDirectoryName(to)!);
        Disk.SyncDirectory(Path.GetDirectoryName(from)!);
    }

    /// <summary>Writes a file in one step. An earlier one is kept with the ending <c>.old</c>.</summary>
    public static void Write(string path, string text)
    {
        var next = $"{path}.new";
        if (File.Exists(path))
        {
            File.Copy(path, next, overwrite: true);
            Move(next, $"{path}.old");

            // This keeps the mode.
            File.Copy(path, next);
            _ = FileOwner.Of(path)?.TryGive(next);
        }

        using (var file = new FileStream(next, FileMode.Create))
        {
            file.Write(System.Text.Encoding.UTF8.GetBytes(text));
            file.Flush(flushToDisk: true);
        }

        Disk.Rename(next, path);
        Disk.SyncDirectory(Path.GetDirectoryName(path)!);
    }
}
