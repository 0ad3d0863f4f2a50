using Netcd.Backup.Format;
using Netcd.Backup.Stores;
using Netcd.TestKit;

namespace Netcd.Recording.Tests;

public sealed class BackupUploaderTests
{
    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch;

    [Theory]
    [InlineData(false, 5, 1028, 1028)]
    [InlineData(true, 5, 128, 150)]
    [InlineData(true, 1, 640, 680)]
    [InlineData(true, 40, 128, 128)]
    public async Task An_idle_hour_writes_few_heads_to_a_costly_store_and_the_metric_follows_them(
        bool isCostly, int delaySeconds, int writesMin, int writesMax)
    {
        var time = new ManualTime();
        var options = new RecorderOptions { DelayMax = TimeSpan.FromSeconds(delaySeconds) };
        var report = new RecorderReport(static _ => { }, time);
        report.Metrics.Stored(SnapshotName.Parse("timeline-0001/full-19700101T000000.000Z-2-353c6ace-2a25ce0eac1ce8f2.db.zst")!);
        var position = new ClusterPosition
        {
            ClusterId = "1",
            Revision = 2,
            RevisionMark = "",
            IndexLead = 0,
            Current = Start,
            DatabaseBytes = 1,
            QuotaBytes = 0,
        };
        var head = new BackupHead { Format = 1, Writer = 1, Segment = $"{new ChangesName(1, 1, 2, 2, Start, 1)}", Position = position };
        await using var store = new HeadStore(isCostly);
        var uploader = new BackupUploader(store, store, head, options, report, time);
        while (time.GetUtcNow() + options.CutInterval <= Start.AddHours(1))
        {
            time.Advance(options.CutInterval);
            uploader.Advance(position = position with { Current = time.GetUtcNow(), IndexLead = position.IndexLead + 1 });
            await WorkAsync(uploader);
            Assert.Equal(store.Heads[^1].Position?.Current, report.Metrics.Restorable.Time);
            Assert.InRange((time.GetUtcNow() + options.CutInterval - report.Metrics.Restorable.Time).TotalSeconds, 0, 32);
        }

        Assert.InRange(store.Heads.Count, writesMin, writesMax);
        uploader.NoteFailure("no room");
        await WorkAsync(uploader);
        Assert.Equal((position, "no room"), (store.Heads[^1].Position, store.Heads[^1].SnapshotFailure));
    }

    // The store answers at once, so the loop has emptied its queue when it first waits.
    private static async Task WorkAsync(BackupUploader uploader)
    {
        using var stop = new CancellationTokenSource();
        var running = uploader.RunAsync(stop.Token);
        await stop.CancelAsync();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Assert.True(running.IsCanceled);
    }

    private sealed class HeadStore(bool isCostly) : IBackupStore, IWriterLock
    {
        public List<BackupHead> Heads { get; } = [];

        public string Location => "memory";

        public bool HasCostlyWrites => isCostly;

        public Task PutAsync(string name, Stream content, CancellationToken cancellation)
        {
            Heads.Add(BackupHead.Parse(((MemoryStream)content).ToArray()));
            return Task.CompletedTask;
        }

        public Task ConfirmAsync(CancellationToken cancellation) => Task.CompletedTask;

        public Task<IReadOnlyList<StoredFile>> ListAsync(CancellationToken cancellation) => throw new NotSupportedException();

        public Task<long?> LengthAsync(string name, CancellationToken cancellation) => throw new NotSupportedException();

        public Task<Stream> OpenAsync(string name, CancellationToken cancellation) => throw new NotSupportedException();

        public Task DeleteAsync(string name, CancellationToken cancellation) => throw new NotSupportedException();

        public Task<IWriterLock> LockAsync(string holder, CancellationToken cancellation) => throw new NotSupportedException();

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;

        public void Dispose() => Heads.Clear();
    }
}
