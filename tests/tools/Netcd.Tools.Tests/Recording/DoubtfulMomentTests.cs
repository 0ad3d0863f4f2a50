using Netcd.Backup;
using Netcd.Backup.Format;
using Netcd.Client;
using Netcd.Testing;

namespace Netcd.Recording.Tests;

/// <summary>Backups with sound files, from which a restore would not give what the user expects.</summary>
public sealed class DoubtfulMomentTests
{
    [Fact]
    public async Task The_user_chooses_between_two_clusters()
    {
        await using var production = await EtcdTestCluster.StartAsync();
        await using var staging = await EtcdTestCluster.StartAsync();
        using var place = new RecordedPlace();
        var id = $"{(await production.Client.Kv.PutAsync("k", "production")).Header.ClusterId:x}";
        await place.OnceAsync(production.Client);
        await staging.Client.Kv.PutAsync("other", "v");
        await staging.Client.Kv.PutAsync("k", "staging");
        await place.OnceAsync(staging.Client);
        var refusal = await Assert.ThrowsAsync<BackupException>(() => place.RestoreAsync());
        Assert.Contains($"Cluster {id} is in timeline 1,", refusal.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<BackupException>(() => place.RestoreAsync(new(Time: place.Clock.GetUtcNow())));
        Assert.Contains("more than one cluster", (await place.RestoreAsync(new(Revision: 3))).Warnings, StringComparison.Ordinal);
        Assert.Equal("staging", (await place.RestoreAsync(new(Timeline: 2)))["k"]);

        await production.Client.Kv.PutAsync("k", "production again");
        await place.OnceAsync(production.Client);
        await place.OnceAsync(staging.Client);
        Assert.Contains("take turns", Assert.Single((await place.VerifyAsync()).Problems).Problem, StringComparison.Ordinal);
        var chosen = await place.RestoreAsync(new(ClusterId: id));
        Assert.Equal(("production again", ""), (chosen["k"], chosen.Warnings));
    }

    [Fact]
    public async Task An_unfinished_catch_up_has_no_time()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        using var place = new RecordedPlace();
        await cluster.Client.Kv.PutAsync("k", "first");
        await place.OnceAsync(cluster.Client);
        var (end, kept) = await CatchUpInSeveralSegmentsAsync(cluster.Client, place);

        // As if the run had been killed. Then the head is from before it, which says no more than none.
        var segments = (await place.ListAsync()).Segments;
        segments.Where(one => one.Number > kept.Number).ToList().ForEach(one => File.Delete(place.PathOf(one)));
        File.Delete(place.PathOf(BackupHead.FileName));

        var restored = await place.RestoreAsync();
        Assert.Equal((kept.Last, null), (restored.Point.Revision, restored.Point.Time));
        Assert.Contains("had not caught up", restored.Warnings, StringComparison.Ordinal);
        Assert.True((await place.VerifyAsync()).Spans[0].Last.Time <= end);
        await Assert.ThrowsAsync<BackupException>(() => place.RestoreAsync(new(Time: end.AddSeconds(5))));
    }

    [Theory]
    [InlineData("not stored")]
    [InlineData("missing")]
    [InlineData("empty")]
    [InlineData("missing before another")]
    public async Task A_restore_without_the_snapshot_that_has_authentication_says_so(string fate)
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        using var place = new RecordedPlace();
        await cluster.Client.Kv.PutAsync("k", "public");
        await place.OnceAsync(cluster.Client);
        var before = (await place.ListAsync()).Spans[0].First.Time;
        await cluster.Client.Auth.UserAddAsync("root", "secret");
        await cluster.Client.Auth.UserGrantRoleAsync("root", "root");
        await cluster.Client.Auth.EnableAsync();
        await using var root = new EtcdClient($"{cluster.Endpoints[0]};Username=root;Password=secret;DialTimeout=60");
        await root.Kv.PutAsync("k", "secret");
        if (fate == "not stored")
        {
            await Assert.ThrowsAsync<BackupException>(() => place.RunAsync(
                root, new RecorderOptions { IsOnce = true }, CancellationToken.None,
                store => new FailingStore(store, static name => _ = SnapshotName.Parse(name) is null ? 0 : throw new IOException("full"))));
        }
        else
        {
            await place.OnceAsync(root);
            var path = place.PathOf((await place.ListAsync()).Snapshots[^1]);
            if (fate == "missing before another")
            {
                await root.Kv.PutAsync("k", "later");
                await place.OnceAsync(root, new RecorderOptions { SnapshotInterval = TimeSpan.Zero });
            }

            File.Delete(path);
            if (fate == "empty")
            {
                await File.WriteAllBytesAsync(path, []);
            }
        }

        Assert.NotEmpty((await place.VerifyAsync()).Problems);
        Assert.Contains("AUTHENTICATION OFF", (await place.RestoreAsync(new(Revision: 3))).Warnings, StringComparison.Ordinal);
        Assert.Equal("", (await place.RestoreAsync(new(Time: before))).Warnings);

        await place.OnceAsync(root);
        var mended = await place.RestoreAsync();
        Assert.Equal(("root", ""), (Assert.Single(mended.Users), mended.Warnings));
    }

    [Fact]
    public async Task The_loss_of_the_oldest_snapshot_is_not_taken_for_retention()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        using var place = new RecordedPlace();
        for (var day = 0; day < 3; day++)
        {
            place.Clock.Shift = TimeSpan.FromDays(day);
            await cluster.Client.Kv.PutAsync("k", "v");
            await place.OnceAsync(cluster.Client);
        }

        var oldest = (await place.ListAsync()).Snapshots[0];
        File.Delete(place.PathOf(oldest));
        Assert.Equal($"{oldest} is missing", $"{Assert.Single((await place.VerifyAsync()).Problems)}");
    }

    // Returns where the backup ended before, and the catch-up's first segment. The recorder cuts none until it has
    // checked the member, and a short catch-up may be over by then.
    private static async Task<(DateTimeOffset End, ChangesName First)> CatchUpInSeveralSegmentsAsync(EtcdClient client, RecordedPlace place)
    {
        for (var megabytes = 12; ; megabytes *= 2)
        {
            var before = (await place.ListAsync()).Spans[0].Last;
            for (var i = 0; i < megabytes; i++)
            {
                await client.Kv.PutAsync("k", new string('x', 1 << 20));
            }

            place.Clock.Shift += TimeSpan.FromHours(1);
            await place.OnceAsync(client, new RecorderOptions { SegmentBytes = 1 });
            var first = (await place.ListAsync()).Segments.First(one => one.Last > before.Revision);
            if (first.Last < before.Revision + megabytes)
            {
                return (before.Time, first);
            }

            Assert.True(megabytes < 192, "each catch-up had only one segment");
        }
    }
}
