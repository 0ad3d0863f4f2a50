using Netcd.Daemon.Serving;

namespace Netcd.Daemon.Tests.Serving;

public sealed class DataDirectoryCheckTests : IDisposable
{
    private readonly string _data = Directory.CreateTempSubdirectory("netcd-data-").FullName;

    [Fact]
    public void A_new_or_writable_directory_is_accepted()
    {
        Assert.Null(DataDirectoryCheck.FindObstacle(Path.Combine(_data, "new"), ""));
        Directory.CreateDirectory(Path.Combine(_data, "member", "snap"));
        Assert.Null(DataDirectoryCheck.FindObstacle(_data, ""));
        Assert.Empty(Directory.EnumerateFiles(_data, "*", SearchOption.AllDirectories));
    }

    [Fact]
    public void A_member_does_not_start_empty_next_to_an_interrupted_restore()
    {
        var unfinished = Directory.CreateDirectory(Path.Combine(_data, "member.restoring")).FullName;
        Assert.Contains($"delete {unfinished}", DataDirectoryCheck.FindObstacle(_data, ""), StringComparison.Ordinal);

        // Next to existing data, it is just a leftover.
        Directory.CreateDirectory(Path.Combine(_data, "member"));
        Assert.Null(DataDirectoryCheck.FindObstacle(_data, ""));
    }

    public void Dispose() => Directory.Delete(_data, recursive: true);
}
