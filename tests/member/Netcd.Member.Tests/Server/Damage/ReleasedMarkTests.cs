using Netcd.Base;
using Netcd.Disk;
using Netcd.Raft.Elections;
using Netcd.State.Directory.Files;
using Netcd.Store.Checksums;
using Netcd.TestKit;

namespace Netcd.Server.Tests.Damage;

/// <summary>The marks that a released member wrote are read with every field. An unreadable one would pass for damage.</summary>
public sealed class ReleasedMarkTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_lone_member_keeps_its_damaged_record_and_its_refusals()
    {
        Fixtures.Unpack("netcd-damage-1.tar.gz", _directory.Path);
        var layout = Layout("netcd-damage-1/lone/data");

        var mark = DamageMark.Read(RealDisk.Instance, layout);

        Assert.Equal(("bucket key: the record of revision 4 does not match its checksum", false), (mark.Database, mark.IsQuarantined));
        Assert.Equal([new DamagedRecord(4, 712782582, 1365115653)], mark.Records);
        Assert.Equal(new LogIndex(13), mark.KnownSince);
        Assert.Equal([new LogIndex(16)], mark.Refused);
        Assert.Equal(new ForgottenRefusals(new LogIndex(11), new LogIndex(11)), ForgottenRefusals.Read(RealDisk.Instance, layout));
    }

    [Fact]
    public void Members_of_a_cluster_keep_their_repair_and_their_quarantine()
    {
        Fixtures.Unpack("netcd-quarantine-1.tar.gz", _directory.Path);
        var time = new DateTimeOffset(2027, 1, 4, 12, 37, 51, TimeSpan.Zero);

        var repaired = DamageMark.Read(RealDisk.Instance, Layout("netcd-quarantine-1/cluster/m2"));
        var quarantined = DamageMark.Read(RealDisk.Instance, Layout("netcd-quarantine-1/cluster/m3"));

        Assert.Equal((null, false, time), (repaired.Database, repaired.IsQuarantined, repaired.RepairedAt));
        Assert.Equal(
            ("bucket key: the records do not match their checksum", true, time.AddSeconds(1)),
            (quarantined.Database, quarantined.IsQuarantined, quarantined.FoundAt));
    }

    [Fact]
    public void The_marks_of_lost_entries_and_of_a_recovery_open()
    {
        Fixtures.Unpack("netcd-damage-1.tar.gz", _directory.Path);
        var layout = Layout("netcd-damage-1/marks");

        Assert.Equal(new LossMark(new Term(4), new LostEntries(new Term(4), new LogIndex(35))), LossMark.Read(RealDisk.Instance, layout));
        var recovery = RecoveryMark.Read(RealDisk.Instance, layout)!;
        Assert.Equal((0x61f3f05001ffb731UL, 0xa9eead10fc7c9b13UL, 0xf4263UL), (recovery.ClusterId, recovery.Self.Value, recovery.Index.Value));
        Assert.Equal(
            ["b37359a8a46987c7 m2 http://127.0.0.1:25382 False", "ccbbe608b1cbe881 m3 http://127.0.0.1:25384 False"],
            recovery.Former.Select(one => $"{one.Id} {one.Name} {string.Join(',', one.PeerUrls)} {one.WasSeen}"));
    }

    [Fact]
    public void The_mark_of_a_loss_that_a_leader_has_reported_opens()
    {
        Directory.CreateDirectory(_directory.File("reported/member"));
        File.WriteAllBytes(_directory.File("reported/member/lost-entries"), Convert.FromHexString("02000000020000000000000002000000000000001c0000000000000013b6d9c1"));

        Assert.Equal(
            new LossMark(new Term(2), new LostEntries(new Term(2), new LogIndex(28), IsReported: true)),
            LossMark.Read(RealDisk.Instance, Layout("reported")));
    }

    private DataLayout Layout(string folder) => new(_directory.File(folder), null);
}
