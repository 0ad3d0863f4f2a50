using Netcd.Base;
using Netcd.TestKit;

namespace Netcd.Disk.Tests;

/// <summary>Names that .NET would resolve to other files, on the disk and through <see cref="SystemPath"/>.</summary>
public sealed class SystemPathTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly RealDisk _disk = RealDisk.Instance;

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Parent_of_a_symbolic_link_is_the_parent_of_its_target()
    {
        Directory.CreateDirectory(_directory.File("real/sub"));
        File.CreateSymbolicLink(_directory.File("link"), "real/sub");
        File.WriteAllText(_directory.File("real/file"), "x");
        var path = _directory.File("link/../file");
        Assert.True(_disk.FileExists(path));
        Assert.Equal("x", File.ReadAllText(SystemPath.Of(path)));
        Assert.Equal(["file", "sub"], _disk.List(_directory.File("link/..")));

        _disk.CreateDirectory(_directory.File("link/../new/below"));
        Assert.True(Directory.Exists(_directory.File("real/new/below")));
        _disk.DeleteDirectory(_directory.File("link/../new"));
        Assert.Equal(["file", "sub"], _disk.List(_directory.File("real")));
    }

    [Theory]
    [InlineData("/etc/hostname")]
    [InlineData("../file")]
    [InlineData("/nope/../file")]
    [InlineData("")]
    public void Other_paths_stay_as_they_are(string path) => Assert.Equal(path, SystemPath.Of(path));

    [Fact]
    public void Symbolic_link_at_the_end_of_a_path_is_not_resolved()
    {
        Directory.CreateDirectory(_directory.File("a"));
        File.CreateSymbolicLink(_directory.File("current"), "old");
        Assert.Equal(_directory.File("current"), SystemPath.Of(_directory.File("a/../current")));
    }

    [Fact]
    public void Names_that_are_not_UTF_8_are_used_unchanged()
    {
        var name = ByteText.Of([(byte)'b', 0xe4, (byte)'r']);
        var directory = _directory.File(name);
        _disk.CreateDirectory(directory + "/below");
        using (var file = _disk.Open(directory + "/file", DiskOpenMode.Create))
        {
            file.Write(0, "x"u8);
        }

        Assert.True(_disk.DirectoryExists(directory));
        Assert.False(Directory.Exists(_directory.File("b\ufffdr")));
        Assert.Equal(["below", "file"], _disk.List(directory));
        Assert.Equal("x", File.ReadAllText(SystemPath.Of(directory + "/file")));
        _disk.Rename(directory + "/file", directory + name);
        Assert.True(_disk.FileExists(directory + name));
        _disk.DeleteFile(directory + name);
        _disk.DeleteDirectory(directory);
        Assert.Empty(Directory.GetFileSystemEntries(_directory.File("")));
    }

    [Fact]
    public void Path_with_a_zero_byte_is_refused() =>
        Assert.Throws<IOException>(() => _disk.Open(_directory.File("a\0b"), DiskOpenMode.Create));
}
