using System.Text.RegularExpressions;
using Netcd.State.Directory.Files;
using Netcd.TestKit;
using Netcd.TestKit.Disk;

namespace Netcd.Server.Tests.Boot;

public sealed class FileNameTests
{
    [Fact]
    public void The_manual_lists_the_same_files() => Assert.Equal(
        DataLayout.UsualFiles.Concat(DataLayout.RareFiles).Order(StringComparer.Ordinal),
        File.ReadLines(Path.Combine(Fixtures.RepositoryRoot, "docs/formats/data-directory.md")).Where(static line => line.StartsWith("| `"))
            .SelectMany(static line => Regex.Matches(line.Split('|')[1], "`(.*?)`")).Select(static name => name.Groups[1].Value).Order(StringComparer.Ordinal));

    [Fact]
    public void Deleting_a_mark_also_deletes_what_an_interrupted_write_has_left()
    {
        var (disk, layout) = (new SimDisk(), new DataLayout("/data", null));
        disk.CreateDirectory(layout.Member);
        disk.Open(layout.RecoveryMark.Path + ".tmp", Disk.DiskOpenMode.Create).Dispose();

        layout.RecoveryMark.Delete(disk);

        Assert.Empty(disk.List(layout.Member));
    }

    [Theory]
    [InlineData("/log", "0000000000000001-00000000000000a0.wal", true)]
    [InlineData("/log", "0000000000000001-00000000000000a0.wal.broken", false)]
    [InlineData("/data/member/snap", "0000000000000001-00000000000000a0.wal", false)]
    [InlineData("/data/member/snap", "db.tmp.copy12", true)]
    [InlineData("/data/member/snap", "db.tmp.", false)]
    [InlineData("/data/member/snap", "db.bak", false)]
    [InlineData("/data/member/snap", "backup.snap", false)]
    [InlineData("/data/member", "damage", true)]
    [InlineData("/data", "damage", false)]
    public void A_usual_file_is_known_only_by_its_whole_name_in_its_own_folder(string folder, string name, bool isUsual) =>
        Assert.Equal(isUsual, new DataLayout("/data", "/log").IsAmong(DataLayout.UsualFiles, folder, name));
}
