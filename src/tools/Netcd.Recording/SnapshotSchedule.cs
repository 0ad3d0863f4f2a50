using Netcd.Backup;
using Netcd.Backup.Format;
using Netcd.Base.GoSyntax;
using Netcd.Disk;

namespace Netcd.Recording;

/// <summary>Decides when a full snapshot is due, and stores one at a time. The recording loop uses it.</summary>
internal sealed class SnapshotSchedule(
    RecorderOptions options, BackupUploader uploader, BackupKeeper keeper, SteadyClock clock, RecorderReport report,
    CancellationToken stop)
{
    private const int FailureCharsMax = 1000;

    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(10);

    private (TimelineWriter Timeline, long Bytes, Task<(SnapshotName Name, long Bytes)> File)? _storing;
    private Task _deleting = Task.CompletedTask;
    private Task _looking = Task.CompletedTask;
    private long _lookedAt = clock.Time.GetTimestamp();
    private long _deletedAt;
    private TimeSpan _pause;
    private long _failedAt;

    /// <summary>Why the last attempt failed; null if it did not.</summary>
    public string? Failure { get; set; }

    /// <summary>Whether a snapshot is on its way to the store, or old files are being deleted.</summary>
    public bool IsBusy => _storing is not null || !_deleting.IsCompleted;

    /// <summary>Whether the next attempt has to wait.</summary>
    public bool IsPaused => _storing is not null || clock.Time.GetElapsedTime(_failedAt) < _pause;

    /// <summary>Returns why a timeline needs a snapshot; null if it does not.</summary>
    public string? Reason(TimelineWriter timeline, string access) => timeline.Snapshot switch
    {
        null => "the timeline has none",
        var (name, _) when keeper.IsLost(name) => "the last one is lost",
        _ when timeline.Doubts.History => "no hash shows that the cluster has kept its history in the meantime",
        var (name, _) when name.Access != access || timeline.Doubts.Access
            => "users, roles or recipients have changed",
        var (name, _) when clock.Now() - name.Time >= options.SnapshotInterval => "the last one is old",
        var (_, bytes) when timeline.Bytes - bytes > Math.Max(options.ChangeBytesMin, timeline.DatabaseBytes)
            => "the changes since the last one exceed the database",
        _ => Failure is null ? null : "the last one failed or is lost",
    };

    /// <summary>
    /// Stores a snapshot in the background, and disposes it. The timeline must have reached its revision.
    /// </summary>
    public void Store(TimelineWriter timeline, TakenSnapshot taken) =>
        _storing = (timeline, timeline.Bytes, StoreAsync(timeline.Number, taken));

    /// <summary>Deletes old files in the background.</summary>
    public void DeleteExpired()
    {
        _deleting = _deleting.IsCompleted ? keeper.DeleteExpiredAsync(stop) : _deleting;
        _deletedAt = clock.Time.GetTimestamp();
    }

    /// <summary>Takes the results of the background work, and checks now and then on a timeline's snapshot.</summary>
    /// <exception cref="BackupException">The work cannot go on.</exception>
    public async ValueTask CollectAsync(TimelineWriter current)
    {
        if (_looking.IsCompleted && _storing is null && current.Snapshot is var (latest, _)
            && clock.Time.GetElapsedTime(_lookedAt) > LookInterval)
        {
            await _looking;
            (_looking, _lookedAt) = (keeper.LookAsync(latest, stop), clock.Time.GetTimestamp());
        }

        if (_deleting.IsCompleted)
        {
            await _deleting;
            if (!options.IsOnce && clock.Time.GetElapsedTime(_deletedAt) > keeper.Interval)
            {
                DeleteExpired();
            }
        }

        if (_storing is not var (timeline, bytes, file) || !file.IsCompleted)
        {
            return;
        }

        _storing = null;
        try
        {
            var stored = await file;
            timeline.Snapshot = (stored.Name, bytes);
            keeper.Expect(stored.Name, stored.Bytes);
            (_pause, Failure) = (TimeSpan.Zero, null);
            DeleteExpired();
        }
        catch (IOException problem)
        {
            Failed(problem);
        }
    }

    /// <summary>Notes a failed attempt. Each costs the member, so the pauses grow.</summary>
    public void Failed(Exception problem)
    {
        var reason = problem is IOException full && NamelessFile.IsFull(full)
            ? $"no room in {NamelessFile.Directory}: set TMPDIR to a directory with more space"
            : problem.Message;

        // One failure is usual when a member restarts.
        if (Failure is not null || options.IsOnce || problem is DamagedDatabaseException)
        {
            uploader.NoteFailure(
                $"at {TimeText.Of(clock.Now())}: {reason[..Math.Min(reason.Length, FailureCharsMax)]}");
            report.Metrics.SnapshotsFail();
        }

        Failure = $"cannot take a full snapshot: {reason}";
        if (!options.IsOnce)
        {
            report.Failed(FailureSource.Snapshot, Failure);
            _pause = new[] { FirstPause, _pause * 2, LongestPause }.Order().ElementAt(1);
            _failedAt = clock.Time.GetTimestamp();
        }
    }

    /// <summary>Waits for the background work, which must have been canceled.</summary>
    public async Task EndAsync() => await Task.WhenAll(_deleting, _looking, _storing?.File ?? Task.CompletedTask)
        .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task<(SnapshotName, long)> StoreAsync(int timeline, TakenSnapshot taken)
    {
        var (name, content) = await Task.Factory.StartNew(
            () =>
            {
                using (taken)
                {
                    return taken.Pack(timeline, options.Recipients, report, stop);
                }
            },
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        await using (content)
        {
            await uploader.PutAsync(name, content, stop);
            report.Info(
                $"Stored a full snapshot of revision {name.Revision}: {name}, "
                + $"{HumanBytes.Format((ulong)content.Length)}");
            return (name, content.Length);
        }
    }
}
