using Netcd.Base;
using Netcd.Server.Loops;
using Netcd.State.Directory.Damage;
using Netcd.State.Directory.Files;
using Netcd.Store.Checksums;
using Netcd.TestKit.Disk;

namespace Netcd.Server.Tests.Damage;

/// <summary>What the only voter remembers.</summary>
public sealed class DamageKeeperTests
{
    private static readonly DataLayout Layout = new("/data", null);

    private readonly SimDisk _disk = new();
    private readonly DamageKeeper _keeper;

    public DamageKeeperTests()
    {
        _disk.CreateDirectory(Layout.Member);
        _keeper = new(new MemberOptions { Name = "m", DataDirectory = "/data", Disk = _disk }, Layout, new());
        _keeper.State.NoteLog(isOnlyVoter: true, lacksEntries: false);
    }

    [Fact]
    public void The_mark_keeps_the_first_thousand_records_and_stays_readable()
    {
        Assert.All(Enumerable.Range(2, 1002), revision => Assert.True(_keeper.Report(DamagedRecordException.Of([], 7, revision))));

        var mark = DamageMark.Read(_disk, Layout);
        Assert.Equal((1000, 1001, false), (mark.Records.Count, mark.Records[^1].Revision, mark.IsQuarantined));
    }

    [Fact]
    public void A_record_that_cannot_be_decoded_is_not_given_a_revision()
    {
        _keeper.Report(DamagedRecordException.Of([0xFF], 7));

        Assert.Empty(_keeper.Known);
        Assert.EndsWith("cannot be decoded", _keeper.Mark.Database, StringComparison.Ordinal);
    }

    [Fact]
    public void A_refusal_outlasts_the_damage_until_no_start_replays_its_entry()
    {
        _keeper.Report(DamagedRecordException.Of([], 7, revision: 2));
        _keeper.Refuse(new LogIndex(9), settled: new LogIndex(5));

        _keeper.FoundSound(settled: new LogIndex(8));
        Assert.True(DamageMark.Read(_disk, Layout) is { Database: null, Records: [], Refused: [{ Value: 9 }] });
        _keeper.FoundSound(settled: new LogIndex(9));
        Assert.Equal(["refused-0000000000000009-0000000000000009"], _disk.List(Layout.Member));
    }

    [Fact]
    public void No_power_cut_leaves_a_refusal_out_of_both_the_mark_and_the_forgotten_range()
    {
        var isDone = false;
        for (var change = 0; !isDone; change++)
        {
            var disk = new SimDisk();
            disk.CreateDirectory(Layout.Member);
            Array.ForEach(["/", "/data"], disk.SyncDirectory);
            var keeper = new DamageKeeper(new MemberOptions { Name = "m", DataDirectory = "/data", Disk = disk }, Layout, new());
            disk.CutPowerAtChange(change);
            List<LogIndex> refused = [];
            isDone = Record.Exception(() =>
            {
                foreach (var index in (LogIndex[])[new(9), new(12), new(300)])
                {
                    keeper.Refuse(index, settled: index.Previous);
                    refused.Add(index);
                }

                keeper.FoundSound(settled: new LogIndex(300));
            }) is null;

            foreach (var left in Enumerable.Range(0, 20).Select(seed => disk.Crash(new Prng((ulong)seed))))
            {
                var range = ForgottenRefusals.Read(left, Layout);
                Assert.All(refused.Except(DamageMark.Read(left, Layout).Refused), one => Assert.True(range?.First <= one && one <= range?.Last));
                Assert.True(!isDone || range == new ForgottenRefusals(new(9), new(300)));
            }
        }
    }
}
