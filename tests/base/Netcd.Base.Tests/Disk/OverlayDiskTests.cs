using System.Text;
using Netcd.TestKit;

namespace Netcd.Disk.Tests;

public sealed class OverlayDiskTests : IDisposable
{
    private const int PageBytes = 4096;

    private readonly TemporaryDirectory _directory = new();
    private readonly OverlayDisk _disk = new();

    public void Dispose()
    {
        _disk.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public void Writes_are_visible_through_the_disk_and_leave_the_file_unchanged()
    {
        var path = Write("a", new string('x', 3 * PageBytes));
        using var file = _disk.Open(path, DiskOpenMode.ReadWrite);
        file.Write(PageBytes - 1, "changed"u8);
        using var again = _disk.Open(path, DiskOpenMode.Read);
        Assert.Equal("xchangedx", Text(again, PageBytes - 2, 9));
        Assert.Equal(new string('x', 3 * PageBytes), File.ReadAllText(path));
    }

    [Fact]
    public void A_file_that_grows_after_truncation_contains_zeros()
    {
        var path = Write("a", "hello");
        using var file = _disk.Open(path, DiskOpenMode.OpenOrCreate);
        file.SetLength(2 * PageBytes);
        file.Write((2 * PageBytes) - 2, "end"u8);
        Assert.Equal((2 * PageBytes) + 1, file.Length);
        Assert.Equal("hello\0\0", Text(file, 0, 7));
        file.SetLength(2);
        file.SetLength(3 * PageBytes);
        Assert.Equal("he\0\0\0", Text(file, 0, 5));
        Assert.Equal("\0\0\0", Text(file, (2 * PageBytes) - 2, 3));
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(3, 0)]
    [InlineData(3, (2 * PageBytes) + 7)]
    [InlineData(1100, PageBytes)] // More holes than get a mapping of their own.
    public void A_sparse_file_keeps_its_data_between_the_holes(int holes, int tailBytes)
    {
        var path = Write("a", "");
        var expected = new byte[(holes * 2 * PageBytes) + tailBytes];
        using (var sparse = File.OpenHandle(path, FileMode.Open, FileAccess.Write))
        {
            RandomAccess.SetLength(sparse, expected.Length);
            for (var offset = PageBytes; offset < holes * 2 * PageBytes; offset += 2 * PageBytes)
            {
                expected.AsSpan(offset, PageBytes).Fill((byte)'x');
                RandomAccess.Write(sparse, expected.AsSpan(offset, PageBytes), offset);
            }
        }

        using var file = _disk.Open(path, DiskOpenMode.ReadWrite);
        var actual = new byte[expected.Length];
        Assert.Equal(expected.Length, file.Read(0, actual));
        Assert.True(expected.AsSpan().SequenceEqual(actual));
        file.Write(0, "in a hole"u8);
        Assert.Equal("in a hole", Text(file, 0, 9));
        Assert.True(expected.AsSpan().SequenceEqual(File.ReadAllBytes(path)));
    }

    [Fact]
    public void A_map_shows_later_writes_and_new_bytes_once_it_has_grown()
    {
        var path = Write("a", new string('x', PageBytes));
        using var file = _disk.Open(path, DiskOpenMode.ReadWrite);
        using var map = _disk.Map(file, 0);
        file.Write(0, "y"u8);
        Assert.Equal("yx"u8, map.Slice(0, 2));
        file.Write(PageBytes, "more"u8);
        Assert.Throws<ArgumentOutOfRangeException>(() => map.Slice(PageBytes, 4).Length);
        map.Grow(PageBytes + 4);
        Assert.Equal("more"u8, map.Slice(PageBytes, 4));
    }

    [Fact]
    public void Renamed_created_and_deleted_files_are_visible_only_through_the_disk()
    {
        var (old, gone) = (Write("old", "content"), Write("gone", ""));
        _disk.Rename(old, _directory.File("new"));
        _disk.DeleteFile(gone);
        _disk.Open(_directory.File("made"), DiskOpenMode.Create).Dispose();
        Assert.Equal(["made", "new"], _disk.List(_directory.Path));
        Assert.False(_disk.FileExists(old));
        Assert.Throws<FileNotFoundException>(() => _disk.Open(gone, DiskOpenMode.Read));
        using var file = _disk.Open(_directory.File("new"), DiskOpenMode.Read);
        Assert.Equal("content", Text(file, 0, 7));
        Assert.Equal(["gone", "old"], RealDisk.Instance.List(_directory.Path));
    }

    [Fact]
    public void Reading_does_not_change_access_times()
    {
        var path = Write("a", "hello");
        var past = DateTime.UtcNow.AddDays(-3);
        File.SetLastAccessTimeUtc(path, past);
        Directory.SetLastAccessTimeUtc(_directory.Path, past);
        Assert.Equal(["a"], _disk.List(_directory.Path));
        using (var file = _disk.Open(path, DiskOpenMode.Read))
        {
            Assert.Equal("hello", Text(file, 0, 5));
        }

        using (var file = _disk.Open(path, DiskOpenMode.ReadWrite))
        {
            Assert.Equal("hello", Text(file, 0, 5));
        }

        Assert.Equal(past, File.GetLastAccessTimeUtc(path));
        Assert.Equal(past, Directory.GetLastAccessTimeUtc(_directory.Path));
    }

    [Fact]
    public void Lock_is_shared_with_readers_and_keeps_writers_out()
    {
        var path = Write("a", "hello");
        using var file = _disk.Open(path, DiskOpenMode.ReadWrite);
        Assert.True(file.TryLock(DiskLock.Flock));
        using var reader = RealDisk.Instance.Open(path, DiskOpenMode.Read);
        Assert.False(reader.TryLock(DiskLock.Flock));
        Assert.True(reader.TryLock(DiskLock.SharedFlock));
    }

    private static string Text(IDiskFile file, long offset, int length)
    {
        var buffer = new byte[length];
        return Encoding.ASCII.GetString(buffer, 0, file.Read(offset, buffer));
    }

    private string Write(string name, string content)
    {
        var path = _directory.File(name);
        File.WriteAllText(path, content);
        return path;
    }
}
