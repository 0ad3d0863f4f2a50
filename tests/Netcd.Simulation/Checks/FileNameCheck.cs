using Netcd.State.Directory.Files;
using Netcd.TestKit.Disk;

namespace Netcd.Simulation.Checks;

/// <summary>Whenever a process ends, <see cref="DataLayout"/> names every file that it has left.</summary>
internal static class FileNameCheck
{
    public static void Check(World world, SimDisk disk)
    {
        var layout = new DataLayout(world.Setup.Options.DataDirectory, world.Setup.Options.WalDirectory);
        string[] folders = [layout.Root, layout.Member, layout.Snapshots, layout.Wal];
        foreach (var folder in folders.Where(disk.DirectoryExists))
        {
            foreach (var name in disk.List(folder).Where(name => !folders.Contains($"{folder}/{name}")))
            {
                if (!layout.IsAmong([.. DataLayout.UsualFiles, .. DataLayout.RareFiles], folder, name))
                {
                    world.Fail("file names", $"DataLayout does not name {folder}/{name}");
                }
            }
        }
    }
}
