using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Stores;
using Netcd.Base;

namespace Netcd.Backup.Tests.Catalog;

/// <summary>Random backups against a model: a revision can be restored if a snapshot and all changes since exist.</summary>
public sealed class BackupCatalogTests
{
    private static readonly DateTimeOffset Start = new(2026, 12, 26, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public void The_spans_are_what_can_be_restored_and_every_missing_change_is_named()
    {
        for (var seed = 0UL; seed < 500; seed++)
        {
            var random = new Prng(seed);
            var whole = Random(random);
            Assert.Empty(whole.Problems);
            var lost = whole.Segments.Where(one => one.Last >= one.First && random.Percent(10)).ToList();
            var catalog = whole.Without(lost.Select(static one => one.ToString()));
            Assert.Equal(Model(catalog), Restorable(catalog));
            var (last, restorable) = (whole.LastTimeline, Restorable(catalog));
            Assert.True(
                catalog.Problems.Count > 0 || Restorable(whole).Where(one => one.Timeline == last).All(restorable.Contains),
                $"seed {seed}");
        }
    }

    [Fact]
    public void Retention_keeps_every_moment_since_its_time_and_is_whole_after_each_deletion()
    {
        var deleted = 0;
        for (var seed = 0UL; seed < 300; seed++)
        {
            var random = new Prng(seed);
            var whole = Random(random);
            var from = Start.AddSeconds(random.Next(80));
            var retention = new Retention(whole);
            var expired = retention.Expired(retention.Before(from).FirstOrDefault());
            deleted += expired.Count;
            for (var count = 1; count <= expired.Count; count++)
            {
                var catalog = whole.Without(expired.Take(count));
                Assert.Empty(catalog.Problems);
                Assert.Equal(whole.Chained[^1], catalog.Chained[^1]);
                Assert.All(
                    Enumerable.Range(0, 80).Select(second => from.AddSeconds(second)),
                    time => Assert.Equal(whole.Spans.Any(span => span.Contains(time)), catalog.Spans.Any(span => span.Contains(time))));
            }

            Assert.InRange(whole.Without(expired).Snapshots.Count(one => one.Time <= from), 0, 1);
        }

        Assert.True(deleted > 1000);
    }

    [Fact]
    public void A_segment_of_a_writer_that_had_lost_the_lock_is_left_out_and_deleted()
    {
        ChangesName[] own = [new(1, 1, 2, 3, Start, 1), new(1, 2, 4, 9, Start, 2), new(1, 3, 10, 11, Start, 2)];
        ChangesName[] late = [new(1, 2, 4, 9, Start, 1), new(1, 4, 12, 12, Start, 1)];
        var catalog = Of([Snapshot(1, 1, Start), .. own, .. late], own[^1]);
        Assert.Equal(own, Assert.Single(catalog.Spans).Segments);
        Assert.Equal(late.Select(static one => one.ToString()), catalog.Problems.Select(static one => one.File));

        // Only the second one has a revision that no other segment has.
        Assert.Equal([late[0].ToString()], new Retention(catalog).Expired(null));
    }

    [Fact]
    public void A_timeline_with_times_in_the_past_does_not_make_the_one_before_it_old()
    {
        ChangesName[] segments = [new(1, 1, 2, 3, Start.AddSeconds(50), 1), new(2, 1, 4, 4, Start.AddSeconds(55), 1)];
        var retention = new Retention(Of([Snapshot(1, 1, Start), Snapshot(2, 3, Start.AddHours(-1)), .. segments], segments[1]));
        Assert.Equal(1, retention.Before(Start.AddSeconds(45)).First().Timeline);
        Assert.Equal(2, retention.Before(Start.AddSeconds(50)).First().Timeline);
    }

    private static SnapshotName Snapshot(int timeline, long revision, DateTimeOffset time) =>
        new(timeline, time, revision, new string('a', 8), new string('b', 16), IsEncrypted: false);

    private static BackupCatalog Of(IEnumerable<object> names, ChangesName last) => new(
        [.. names.Select(static name => new StoredFile($"{name}", 1))], new BackupHead { Format = 1, Writer = 1, Segment = $"{last}" });

    private static BackupCatalog Random(Prng random)
    {
        List<object> names = [];
        var (time, timelines) = (Start, random.Next(1, 3));
        for (var timeline = 1; timeline <= timelines; timeline++)
        {
            var (revision, segments) = (random.Next(1, 20), random.Next(1, 12));
            for (var number = 1; number <= segments; number++)
            {
                var (count, before) = (random.Next(0, 3), time);
                time = time.AddSeconds(2);
                if (number == 1 || random.Percent(20))
                {
                    names.Add(Snapshot(timeline, revision + random.Next(0, count), before.AddSeconds(1)));
                }

                names.Add(new ChangesName(timeline, number, revision + 1, revision += count, time, 1));
            }
        }

        return Of(names, (ChangesName)names[^1]);
    }

    private static SortedSet<(int Timeline, long Revision)> Restorable(BackupCatalog catalog) =>
    [
        .. catalog.Spans.SelectMany(static span => Enumerable.Range(0, 100).Where(revision => span.Contains(revision))
            .Select(revision => (span.Timeline, (long)revision))),
    ];

    private static SortedSet<(int Timeline, long Revision)> Model(BackupCatalog catalog) =>
    [
        .. catalog.Snapshots.SelectMany(snapshot => Enumerable.Range((int)snapshot.Revision, 100)
            .TakeWhile(revision => revision == snapshot.Revision
                || catalog.Segments.Any(one => one.Timeline == snapshot.Timeline && one.First <= revision && revision <= one.Last))
            .Select(revision => (snapshot.Timeline, (long)revision))),
    ];
}
