using System.Text;
using Netcd.Base;
using Netcd.Disk;
using Netcd.State.Directory.Files;
using Netcd.Store.Checksums;
using Netcd.TestKit.Disk;

namespace Netcd.Server.Tests.Damage;

public sealed class DamageMarkTests
{
    private const string Lines = """
        netcd-damage 1
        database bucket key: a reason
        quarantined 2027-01-02 03:04:05Z
        repaired 2026-12-31 23:59:59Z
        log a segment
        record 7 4000000000 9
        since 11
        refused 12

        """;

    private static readonly DataLayout Layout = new("/data", null);

    [Fact]
    public void Version_1_is_read_and_written()
    {
        var disk = With(Version1());

        var mark = DamageMark.Read(disk, Layout);

        Assert.Equal(("bucket key: a reason", true, "a segment"), (mark.Database, mark.IsQuarantined, mark.Log));
        Assert.Equal(new DateTimeOffset(2027, 1, 2, 3, 4, 5, TimeSpan.Zero), mark.FoundAt);
        Assert.Equal(new DateTimeOffset(2026, 12, 31, 23, 59, 59, TimeSpan.Zero), mark.RepairedAt);
        Assert.Equal([new DamagedRecord(7, 4_000_000_000, 9)], mark.Records);
        Assert.Equal((new LogIndex(11), new LogIndex(12)), (mark.KnownSince, Assert.Single(mark.Refused)));
        (mark with { Log = "two\nlines" }).Write(disk, Layout);
        Assert.Equal("two lines", DamageMark.Read(disk.CrashKeepNothing(), Layout).Log);
        DamageMark.None.Write(disk, Layout);
        Assert.Empty(disk.CrashKeepNothing().List(Layout.Member));
    }

    [Fact]
    public void A_mark_with_any_flipped_bit_or_without_its_end_means_quarantine()
    {
        var sound = Version1();
        for (var bit = 0; bit < 8 * sound.Length; bit++)
        {
            var bytes = sound.ToArray();
            bytes[bit / 8] ^= (byte)(1 << (bit % 8));
            Assert.All([bytes, sound[..(bit / 8)]], static one => Assert.True(DamageMark.Read(With(one), Layout) is
            { IsQuarantined: true, Database: "/data/member/damage cannot be read" }));
        }
    }

    private static byte[] Version1() => Encoding.ASCII.GetBytes($"{Lines}crc {Crc32C.Update(0, Encoding.ASCII.GetBytes(Lines)):x8}\n");

    private static SimDisk With(byte[] mark)
    {
        var disk = new SimDisk();
        disk.CreateDirectory(Layout.Member);
        disk.SyncDirectory("/");
        disk.SyncDirectory("/data");
        using var file = disk.Open(Layout.DamageMark.Path, DiskOpenMode.Create);
        file.Write(0, mark);
        return disk;
    }
}
