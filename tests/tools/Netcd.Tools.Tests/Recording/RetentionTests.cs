using Netcd.Backup.Format;
using Netcd.Testing;
using Netcd.TestKit;

namespace Netcd.Recording.Tests;

public sealed class RetentionTests
{
    [Theory]
    [InlineData(90, "kept")]
    [InlineData(0,  "kept")]
    [InlineData(90, "from an early release")]
    [InlineData(90, "lost")]
    [InlineData(90, "changed")]
    [Trait(TestGroup.Name, TestGroup.Slow)]
    public async Task Only_an_explicit_flag_shortens_the_retention(int days, string head)
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        using var place = new RecordedPlace();
        await RecordAsync(cluster, place, TimeSpan.FromDays(days), 60, 30, 10, 0);
        var path = place.PathOf(BackupHead.FileName);
        switch (head)
        {
            case "from an early release":
                place.AgeHead();
                break;
            case "lost":
                File.Delete(path);
                break;
            case "changed":
                await File.WriteAllTextAsync(path, (await File.ReadAllTextAsync(path)).Replace("\"90.", "\"10.", StringComparison.Ordinal));
                break;
        }

        await RecordAsync(cluster, place, keep: null, 0, 0);
        Assert.Equal("60", (await place.RestoreAsync(new(Revision: 2)))["k"]);
        Assert.Equal(head != "kept", place.Log.Contains("Nothing is deleted until", StringComparison.Ordinal));

        await RecordAsync(cluster, place, TimeSpan.FromDays(20), 0);
        Assert.Equal(3, Assert.Single((await place.ListAsync()).Spans).First.Revision);
        await RecordAsync(cluster, place, keep: null, -15, -15);
        Assert.Equal(4, Assert.Single((await place.ListAsync()).Spans).First.Revision);
    }

    [Fact]
    public async Task A_place_of_an_early_release_with_the_default_keeps_7_days()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        using var place = new RecordedPlace();
        await RecordAsync(cluster, place, keep: null, 12, 8, 4, 0);
        place.AgeHead();
        await RecordAsync(cluster, place, keep: null, 0);
        var catalog = await place.ListAsync();
        Assert.Equal((3, TimeSpan.FromDays(7)), (catalog.Spans[0].First.Revision, catalog.Head?.Keep));
        Assert.Contains("It now keeps 7d", place.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_young_place_that_has_lost_its_head_deletes_nothing()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        using var place = new RecordedPlace();
        await RecordAsync(cluster, place, TimeSpan.FromDays(90), 40);
        File.Delete(place.PathOf(BackupHead.FileName));
        await RecordAsync(cluster, place, keep: null, 39, 20, 0, 0);
        Assert.Equal("40", (await place.RestoreAsync(new(Revision: 2)))["k"]);
    }

    [Fact]
    public async Task A_kill_between_a_snapshot_and_the_head_leaves_no_false_alarm()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        using var place = new RecordedPlace();
        await RecordAsync(cluster, place, TimeSpan.FromDays(7), 1);
        var first = (await place.ListAsync()).Snapshots[0];
        await RecordAsync(cluster, place, keep: null, 0);
        place.AgeHead(first);
        await RecordAsync(cluster, place, TimeSpan.FromMilliseconds(1), 0, 0);
        Assert.DoesNotContain(first, (await place.ListAsync()).Snapshots);
        Assert.Empty((await place.VerifyAsync()).Problems);
    }

    private static async Task RecordAsync(EtcdTestCluster cluster, RecordedPlace place, TimeSpan? keep, params int[] daysAgo)
    {
        foreach (var days in daysAgo)
        {
            place.Clock.Shift = TimeSpan.FromDays(-days);
            await cluster.Client.Kv.PutAsync("k", $"{days}");
            await place.OnceAsync(cluster.Client, new RecorderOptions { Keep = keep });
        }
    }
}
