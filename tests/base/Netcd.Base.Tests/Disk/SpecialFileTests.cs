using Netcd.TestKit;

namespace Netcd.Disk.Tests;

public sealed class SpecialFileTests
{
    [Fact]
    public void Devices_and_descriptors_are_special_and_files_are_not()
    {
        using var directory = new TemporaryDirectory();
        var file = directory.File("file");
        File.WriteAllText(file, "");
        var (link, toDevice) = (directory.File("link"), directory.File("device"));
        File.CreateSymbolicLink(link, file);
        File.CreateSymbolicLink(toDevice, "/dev/null");
        using var open = File.OpenRead(file);
        var descriptor = $"/dev/fd/{open.SafeFileHandle.DangerousGetHandle()}";
        Assert.All(["/dev/null", toDevice, descriptor], path => Assert.True(SpecialFile.Is(path), path));
        Assert.All([file, link, "/tmp", directory.File("none")], path => Assert.False(SpecialFile.Is(path), path));
    }
}
