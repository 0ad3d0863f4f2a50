using Netcd.Disk;
using Netcd.Simulation.Cluster;
using Netcd.TestKit.Disk;

namespace Netcd.Simulation.Checks;

/// <summary>Writes the disk after a run's last crash to a real folder, so that real programs can be started on it.</summary>
internal sealed class CrashStates(World world)
{
    private (SimDisk Disk, Machine Machine)? _last;

    // etcd 3.5 must be able to start alone on it, and to show its keys to anybody.
    public void Keep(Machine machine)
    {
        if (world.Request.CrashStatesFolder is not null && world.Setup.Options.MaxClusterVersion == "3.5.0"
            && machine is { Founders: not null, IsRemoved: false } && machine.Disk.Kill() is var disk
            && Wal.WriteAheadLog.Exists(disk, "/data/member/wal"))
        {
            _last = (disk, machine);
        }
    }

    public void Write()
    {
        // The disk may have a removal of its member that nobody had applied at the time.
        if (_last is var (disk, machine) && !world.Cluster.IsRemoved(machine.Id))
        {
            Copy(disk, "/data", $"{world.Request.CrashStatesFolder}/{world.Seed}");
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
