using Netcd.Backup;
using Netcd.Backup.Catalog;
using Netcd.Backup.Replay;
using Netcd.Backup.Stores;
using Netcd.Live;
using Netcd.Testing;
using Netcd.TestKit;

namespace Netcd.Recording.Tests;

public sealed class WrongClockTests
{
    [Theory]
    [InlineData(30)]
    [InlineData(-30)]
    public async Task A_clock_that_is_wrong_for_a_while_loses_no_file_and_the_backup_follows_it(int days)
    {
        using var directory = new TemporaryDirectory();
        await using var cluster = await EtcdTestCluster.StartAsync();
        var client = cluster.Client;
        using var store = BackupStores.Open(directory.Path);
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var clock = new ShiftedClock();
        var report = new RecorderReport(static _ => { }, clock);
        var options = new RecorderOptions { DelayMax = TimeSpan.FromMilliseconds(200), SnapshotInterval = TimeSpan.FromSeconds(1) };
        var running = new Recorder(store, client, url => new EndpointPages(url, null, static _ => null), options, report, clock).RunAsync(stop.Token);
        var first = await SnapshotNowAsync();
        clock.Shift = TimeSpan.FromDays(days);
        await SnapshotNowAsync();
        await SnapshotNowAsync();
        clock.Shift = TimeSpan.Zero;
        await SnapshotNowAsync();
        var last = await SnapshotNowAsync();
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        Assert.Equal(first.Snapshots[0], last.Snapshots[0]);
        Assert.Equal([1, 2], last.Spans.Select(static span => span.Timeline));
        Assert.True(last.Spans[^1].Last.Time <= DateTimeOffset.UtcNow.AddSeconds(1));

        // Both timelines claim some times, and a restore does not guess.
        using var archive = await BackupArchive.OpenAsync(directory.Path, [], CancellationToken.None);
        var shared = days > 0 ? last.Spans[1].First.Time : last.Spans[0].First.Time;
        var refusal = await Assert.ThrowsAsync<BackupException>(
            () => new PointFinder(archive).FindAsync(new PointRequest(null, shared, null), CancellationToken.None));
        Assert.Contains("--timeline", refusal.Message, StringComparison.Ordinal);

        async Task<BackupCatalog> SnapshotNowAsync()
        {
            var start = clock.GetUtcNow();
            while (true)
            {
                Assert.False(running.IsCompleted);
                var catalog = await BackupCatalog.ReadAsync(store, stop.Token);
                if (catalog.Snapshots.Any(one => one.Time > start && one.Time <= clock.GetUtcNow()))
                {
                    return catalog;
                }

                await Task.Delay(50, stop.Token);
            }
        }
    }
}
