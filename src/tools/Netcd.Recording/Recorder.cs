using Netcd.Backup;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Replay;
using Netcd.Backup.Stores;
using Netcd.Client;
using Netcd.Live;
using Netcd.Recording.Proving;

namespace Netcd.Recording;

/// <summary>
/// One run of <c>backup run</c>: it takes the lock, finds where the store ends, and records from there.
/// </summary>
public sealed class Recorder(
    IBackupStore store, EtcdClient client, Func<string, EndpointPages> pages, RecorderOptions options,
    RecorderReport report, TimeProvider time)
{
    /// <summary>The longest message of the watch that the client should take in one piece.</summary>
    public const int ReceiveBytesMax = 128 << 20;

    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan StartPause = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Records until it is canceled, or until a single run has caught up. Then it stores what it has received.
    /// </summary>
    /// <exception cref="BackupException">The backup cannot go on.</exception>
    /// <exception cref="IOException">The store refuses the start.</exception>
    public async Task RunAsync(CancellationToken cancellation)
    {
        var holder =
            $"process {Environment.ProcessId} on {Environment.MachineName}, since {TimeText.Of(time.GetUtcNow())}";
        await using var writerLock = await WhenReachableAsync(
            () => store.LockAsync(holder, cancellation), cancellation);
        var (catalog, resume, head) = await WhenReachableAsync(
            () => BeginAsync(writerLock, cancellation), cancellation);
        var uploader = new BackupUploader(store, writerLock, head, options, report, time);
        var clock = new SteadyClock(time, Earliest(resume));
        using var background = new CancellationTokenSource();
        var keeper = KeeperOf(catalog, head, writerLock);
        var snapshots = new SnapshotSchedule(options, uploader, keeper, clock, report, background.Token)
        {
            Failure = head.SnapshotFailure ?? (IsLost(catalog, head.Snapshot) ? "the last snapshot is lost" : null),
        };
        var follower = new ClusterFollower(
            new RecorderParts(options, clock, report, snapshots, new HashSchedule(options, clock, report)), uploader,
            client, pages, catalog.LastTimeline);
        if (resume is not null)
        {
            var number = resume.Link.Name.Timeline;
            follower.Timeline = new TimelineWriter(number, resume.Link, resume.Position, options, uploader)
            {
                Snapshot = resume.Snapshot,
            };
            report.Metrics.Stored(number, resume.Position);
        }

        var earlier = catalog.Snapshots.LastOrDefault(one => one.Timeline < catalog.LastTimeline);
        if ((resume?.Snapshot?.Name ?? earlier) is { } last)
        {
            report.Metrics.Stored(last);
            keeper.Expect(last, catalog.FileOf(last).Bytes);
        }

        if (head.SnapshotFailure is not null)
        {
            report.Metrics.SnapshotsFail();
        }

        var uploading = uploader.RunAsync(background.Token);
        try
        {
            snapshots.DeleteExpired();
            await FollowAsync(follower, uploader, uploading, cancellation);
        }
        finally
        {
            await background.CancelAsync();
            await snapshots.EndAsync();
            await uploading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task FollowAsync(
        ClusterFollower follower, BackupUploader uploader, Task uploading, CancellationToken cancellation)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var following = follower.RunAsync(stop.Token);
        await Task.WhenAny(following, uploading);
        await stop.CancelAsync();
        await following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // After a signal, the last changes get some seconds to reach the store.
        using var limit = new CancellationTokenSource(
            following.IsCompletedSuccessfully ? Timeout.InfiniteTimeSpan : StopTimeout, time);
        try
        {
            await await Task.WhenAny(uploading, FinishAsync());
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested && !following.IsFaulted)
        {
            throw new BackupException(
                $"stopped while {store.Location} was away. The next run fetches the missing changes");
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            // The failure below is the one to report.
        }

        await following;

        async Task FinishAsync()
        {
            await follower.CutAsync(isLast: false, limit.Token);
            await uploader.FlushAsync(limit.Token);
        }
    }

    // Times within a timeline never go back.
    private static DateTimeOffset Earliest(ResumePoint? resume) => new[]
    {
        resume?.Link.Name.End, resume?.Position.Current, resume?.Snapshot?.Name.Time, resume?.Position.Proof?.Time,
        resume?.Position.Seam?.Moment.Time, resume?.Position.Access?.Noticed,
    }.Max() ?? DateTimeOffset.UnixEpoch;

    private async Task<(BackupCatalog, ResumePoint?, BackupHead)> BeginAsync(
        IWriterLock writerLock, CancellationToken cancellation)
    {
        var catalog = await BackupCatalog.ReadAsync(store, cancellation);
        var archive = new BackupArchive(store, catalog, []);
        if (options.Recipients.Count == 0 && await archive.IsEncryptedAsync(cancellation))
        {
            throw new BackupException(
                $"the backup in {store.Location} is encrypted: give --recipient, or choose another place");
        }

        var resume = await ResumePoint.FindAsync(archive, report, cancellation);
        if (Earliest(resume) > time.GetUtcNow() + SteadyClock.StepMax)
        {
            report.Warn(
                $"the backup ends at {TimeText.Of(Earliest(resume))}, which is ahead of this clock. A new "
                + "timeline begins");
            resume = null;
        }

        var keep = ChooseKeep(catalog);

        // The number is stored before it is used, so no two runs have the same.
        var head = (catalog.Head ?? new BackupHead { Format = 0, Writer = 0 }) with
        {
            Format = BackupHead.FormatVersion,
            Writer = 1 + catalog.Segments.Select(static one => one.Writer).Append(catalog.Head?.Writer ?? 0).Max(),
            Keep = keep,
            KeepSince = keep is not null && keep == catalog.Head?.Keep
                ? catalog.Head?.KeepSince
                : catalog.Snapshots.Select(static one => one.Time).Append(time.GetUtcNow()).Max(),
            Segment = resume?.Link.Name.ToString() ?? catalog.Head?.Segment,
            Position = resume?.Position ?? catalog.Head?.Position,
        };

        // A run may have been killed between a snapshot and the head. Retention would delete the one that is named.
        if (catalog.Snapshots is [.., var latest]
            && !(SnapshotName.Parse(head.Snapshot ?? "")?.Order.CompareTo(latest.Order) >= 0))
        {
            head = head with { Snapshot = latest.ToString(), SnapshotBytes = catalog.FileOf(latest).Bytes };
        }

        await writerLock.ConfirmAsync(cancellation);
        using var content = new MemoryStream(head.Encode());
        try
        {
            await store.PutAsync(BackupHead.FileName, content, cancellation);
        }
        catch (IOException problem) when (problem is not StoreAwayException)
        {
            // The store may be full.
            await KeeperOf(catalog, head, writerLock).DeleteExpiredAsync(cancellation);
            await store.PutAsync(BackupHead.FileName, content, cancellation);
        }

        return (catalog, resume, head);
    }

    private static bool IsLost(BackupCatalog catalog, string? snapshot) =>
        SnapshotName.Parse(snapshot ?? "") is { } name && catalog.IsCut(name);

    private TimeSpan? ChooseKeep(BackupCatalog catalog)
    {
        var remembered = new Retention(catalog).Remembered;
        if (options.Keep is { } given && remembered is { } before && given != before
            && catalog.Head?.Keep is not null)
        {
            report.Info($"This place now has --keep={TimeText.Of(given)}, instead of {TimeText.Of(before)}");
        }
        else if (options.Keep is null && catalog.Head?.Keep is null && (!catalog.IsEmpty || remembered is null))
        {
            report.Warn($"{store.Location} does not say how much it should keep. " + (remembered is { } usual
                ? $"It now keeps {TimeText.Of(usual)}, until a run gives --keep"
                : "Nothing is deleted until a run gives --keep"));
        }

        return options.Keep ?? remembered;
    }

    private BackupKeeper KeeperOf(BackupCatalog catalog, BackupHead head, IWriterLock writerLock) => new(
        store, writerLock, head.Keep ?? TimeSpan.Zero, report, time,
        catalog.Spans is [.., var span] ? span.Last.Time : time.GetUtcNow());

    private async Task<T> WhenReachableAsync<T>(Func<Task<T>> call, CancellationToken cancellation)
    {
        while (true)
        {
            try
            {
                return await call();
            }
            catch (StoreAwayException problem) when (!options.IsOnce)
            {
                report.Failed(FailureSource.Store, $"cannot open the backup: {problem.Message}");
                await Task.Delay(StartPause, time, cancellation);
            }
        }
    }
}
