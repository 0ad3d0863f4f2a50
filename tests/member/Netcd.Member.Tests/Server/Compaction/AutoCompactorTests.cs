using Netcd.Server.Jobs.Compaction;
using Netcd.Server.Loops;
using Netcd.State.Machine.Requests;

namespace Netcd.Server.Tests.Compaction;

public sealed class AutoCompactorTests
{
    /// <summary>TestPeriodicHourly of etcd's periodic_test.go: several hours, with one new revision per note.</summary>
    [Fact]
    public void A_period_of_an_hour_compacts_hourly_at_the_revision_of_an_hour_ago()
    {
        var compacted = Run(new PeriodicCompaction(TimeSpan.FromHours(1), 1), looks: 40);
        Assert.Equal([(10, 1), (20, 10), (30, 20), (40, 30)], compacted);
    }

    /// <summary>TestPeriodicMinutes, with a period of five minutes.</summary>
    [Fact]
    public void A_period_of_five_minutes_compacts_every_five_minutes()
    {
        var compaction = new PeriodicCompaction(TimeSpan.FromMinutes(5), 1);
        Assert.Equal(TimeSpan.FromSeconds(30), compaction.Interval);
        Assert.Equal([(10, 1), (20, 10), (30, 20)], Run(compaction, looks: 30));
    }

    /// <summary>With a period of a day, the first compaction comes after a day, and then one every hour.</summary>
    [Fact]
    public void A_period_of_a_day_compacts_hourly_after_the_first_day()
    {
        var compaction = new PeriodicCompaction(TimeSpan.FromHours(24), 1);
        Assert.Equal(TimeSpan.FromMinutes(6), compaction.Interval);
        Assert.Equal([(240, 1), (250, 10), (260, 20)], Run(compaction, looks: 260));
    }

    /// <summary>A tenth of this period would be zero.</summary>
    [Fact]
    public void The_shortest_period_is_checked_every_millisecond() =>
        Assert.Equal(TimeSpan.FromMilliseconds(1), new PeriodicCompaction(TimeSpan.FromTicks(1), 1).Interval);

    [Fact]
    public void Without_a_new_revision_nothing_is_compacted_again()
    {
        var compaction = new PeriodicCompaction(TimeSpan.FromHours(1), 7);
        var compacted = 0;
        for (var look = 1; look <= 60; look++)
        {
            if (compaction.Due(7, compaction.Interval * look) is { } due)
            {
                compaction.Done(due, compaction.Interval * look);
                compacted++;
            }

            compaction.Note(7);
        }

        Assert.Equal(1, compacted);
    }

    [Fact]
    public void Every_five_minutes_all_but_the_last_revisions_are_compacted()
    {
        var compaction = new RevisionCompaction(10);
        Assert.Equal(TimeSpan.FromMinutes(5), compaction.Interval);
        Assert.Null(compaction.Due(10, default));
        Assert.Equal(1, compaction.Due(11, default));
        compaction.Done(1, default);
        Assert.Null(compaction.Due(11, default));
        Assert.Equal(20, compaction.Due(30, default));
    }

    [Fact]
    public async Task A_member_compacts_revisions_older_than_the_period()
    {
        using var member = await TestMember.StartAsync(change: options => options with
        {
            AutoCompaction = new AutoCompactionOptions { Period = TimeSpan.FromMinutes(1) },
        });
        await member.PutAsync("k", "a");
        await member.PutAsync("k", "b");
        await member.PassUntilAsync(TimeSpan.FromSeconds(6), () => member.Member.Store.CompactRevision >= 3);
        Assert.InRange(member.Member.Store.CompactRevision, 3, member.Member.Store.CurrentRevision);
    }

    [Fact]
    public async Task A_member_keeps_the_last_revisions()
    {
        using var member = await TestMember.StartAsync(change: options => options with
        {
            AutoCompaction = new AutoCompactionOptions { Revisions = 5 },
        });
        for (var i = 0; i < 20; i++)
        {
            await member.PutAsync("k", "v");
        }

        await member.PassUntilAsync(
            TimeSpan.FromMinutes(5),
            () => member.Member.Store.CompactRevision >= 16,
            () => member.AskAsync(InternalRequestKind.LeaseCheckpoint, []));
        Assert.Equal(16, member.Member.Store.CompactRevision);
    }

    private static List<(int Look, long Revision)> Run(PeriodicCompaction compaction, int looks)
    {
        var compacted = new List<(int, long)>();
        var revision = 1L;
        for (var look = 1; look <= looks; look++)
        {
            var now = compaction.Interval * look;
            revision++;
            if (compaction.Due(revision, now) is { } due)
            {
                compacted.Add((look, due));
                compaction.Done(due, now);
            }

            compaction.Note(revision);
        }

        return compacted;
    }
}
