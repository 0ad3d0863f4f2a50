using Netcd.Disk;
using Netcd.Simulation.Cluster;
using Netcd.TestKit.Disk;

namespace Netcd.Simulation.Checks;

/// <summary>Writes the disk after a run's last crash to a real folder, so that real programs can be started on it.</summary>
internal sealed class CrashStates(World world)
{
    private SimDisk? _last;

    // etcd 3.5 must be able to start alone on it, and to show its keys to anybody.
    public void Keep(Machine machine)
    {
        if (world.Request.CrashStatesFolder is not null && world.Setup.Options.MaxClusterVersion == "3.5.0"
            && machine is { Founders: not null, IsRemoved: false } && machine.Disk.Kill() is var disk
            && Wal.WriteAheadLog.Exists(disk, "/data/member/wal"))
        {
            _last = disk;
        }
    }

    public void Write()
    {
        if (_last is not null)
        {
            Copy(_last, "/data", $"{world.Request.CrashStatesFolder}/{world.Seed}");
        }
    }

    private static void Copy(SimDisk disk, string from, string to)
    {
        if (disk.DirectoryExists(from))
        {
            Directory.CreateDirectory(to);
            foreach (var name in disk.List(from))
            {
                Copy(disk, $"{from}/{name}", $"{to}/{name}");
            }

            return;
        }

        using var file = disk.Open(from, DiskOpenMode.Read);
        var bytes = new byte[file.Length];
        file.Read(0, bytes);
        File.WriteAllBytes(to, bytes);
    }
}
