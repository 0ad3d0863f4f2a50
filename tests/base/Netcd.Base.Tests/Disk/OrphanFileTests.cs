using System.Diagnostics;
using Netcd.Disk.Background;
using Netcd.Network.Tests;
using Netcd.TestKit;

namespace Netcd.Disk.Tests;

[Collection(AloneCollection.Name)]
public sealed class OrphanFileTests : IDisposable
{
    private static readonly long LengthBytes = (3 * DiskPolicy.OrphanStepBytes) + 100;

    private readonly TemporaryDirectory _directory = new();
    private readonly RealDisk _disk = RealDisk.Instance;
    private readonly IDiskFile _file;

    public OrphanFileTests()
    {
        _file = _disk.Open(_directory.File("db"), DiskOpenMode.Create);
        _file.SetLength(LengthBytes);
    }

    public void Dispose()
    {
        _file.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public void A_replaced_file_shrinks_although_its_owner_has_mapped_it()
    {
        using var map = _disk.Map(_file, LengthBytes);
        Replace();
        Shrink();
        Assert.Equal(100, _file.Length);
    }

    [Fact]
    public void A_file_with_its_name_is_kept() => AssertKept();

    [Fact]
    public void A_replaced_file_with_a_second_name_is_kept()
    {
        using (var link = Process.Start("ln", [_file.Path, _directory.File("backup")]))
        {
            link.WaitForExit();
        }

        Replace();
        AssertKept();
    }

    [Fact]
    public void A_replaced_file_that_is_being_copied_is_kept()
    {
        using var reader = _disk.Open(_file.Path, DiskOpenMode.Read);
        Replace();
        AssertKept();
    }

    [Fact]
    public void A_replaced_file_that_somebody_else_has_mapped_is_kept()
    {
        var reader = _disk.Open(_file.Path, DiskOpenMode.Read);
        using var map = _disk.Map(reader, LengthBytes);
        reader.Dispose();
        Replace();
        AssertKept();
    }

    private void Replace()
    {
        _disk.Open(_directory.File("new"), DiskOpenMode.Create).Dispose();
        _disk.Rename(_directory.File("new"), _file.Path);
    }

    private void AssertKept()
    {
        Shrink();
        Assert.Equal(LengthBytes, _file.Length);
    }

    private void Shrink()
    {
        while (OrphanFile.TryShrink(_file))
        {
            // Each step has its own sync.
        }
    }
}
