using Netcd.Backup.Format;
using Netcd.Base;

namespace Netcd.Backup.Tests.Format;

public sealed class SegmentFileTests
{
    private static readonly DateTimeOffset Time = new(2026, 12, 26, 14, 5, 0, 7, TimeSpan.Zero);
    private static readonly ChangesName Name = new(1, 2, 5, 6, Time, 3);

    [Fact]
    public void Names_have_exactly_one_spelling()
    {
        const string Text = "timeline-0001/changes-00000002-5-6-20261226T140500.007Z-w3.seg";
        Assert.Equal(Text, Name.ToString());
        Assert.Equal(Name, ChangesName.Parse(Text));
        Assert.Null(ChangesName.Parse(Text.Replace("-5-", "-05-", StringComparison.Ordinal)));
        Assert.Null(ChangesName.Parse(Text.Replace("-5-", "-8-", StringComparison.Ordinal)));
        Assert.Null(ChangesName.Parse("../" + Text));
    }

    [Fact]
    public void Every_changed_byte_and_every_cut_is_refused()
    {
        var position = new ClusterPosition
        {
            ClusterId = "1", Revision = 6, RevisionMark = "", IndexLead = 0, Current = Time, DatabaseBytes = 0, QuotaBytes = 0,
        };
        var content = SegmentFile.Seal(Name, null, position, Records(), []).Content.ToArray();
        byte[] buffer = [];
        Assert.Equal(Records(), SegmentFile.Parse(Name, content).Unpack([], ref buffer).ToArray());
        for (var i = 0; i < content.Length; i++)
        {
            var changed = content.ToArray();
            changed[i] ^= 4;
            Assert.Throws<DamagedFileException>(() => SegmentFile.Parse(Name, changed));
            var cut = Assert.Throws<DamagedFileException>(() => SegmentFile.Parse(Name, content.AsMemory(0, i)));
            Assert.StartsWith("is truncated", cut.Problem, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Damaged_records_are_refused_or_have_the_revisions_of_the_name()
    {
        var random = new Prng(1);
        var refused = 0;
        for (var round = 0; round < 5000; round++)
        {
            var records = Records();
            records[random.Next(records.Length)] = (byte)random.Next(256);
            try
            {
                Assert.Equal([5, 6], Revisions(records[..^random.Next(2)]));
            }
            catch (DamagedFileException)
            {
                refused++;
            }
        }

        Assert.InRange(refused, 1000, 4900);
    }

    private static List<long> Revisions(byte[] records)
    {
        List<long> revisions = [];
        for (var reader = new RecordReader(Name, records); reader.MoveNext();)
        {
            revisions.AddRange(reader.Kind == RecordKind.Revision ? [reader.Start.Revision] : []);
        }

        return revisions;
    }

    private static byte[] Records()
    {
        var writer = new RecordWriter();
        writer.Add(new RevisionStart(5, Time, Time));
        writer.Add(RecordKind.Put, 3).Clear();
        writer.Add(new GrantedLease(-1, 9));
        writer.Add(new LeaseChange(new ClusterMoment(4, Time), new ClusterMoment(5, Time), false, [new GrantedLease(7, 8)], [-9]));
        writer.Add(new RevisionStart(6, Time, Time.AddHours(-1)));
        writer.Add(RecordKind.Deletion, 2).Clear();
        return writer.Written.ToArray();
    }
}
