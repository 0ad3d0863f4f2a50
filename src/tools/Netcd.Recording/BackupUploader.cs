using System.Threading.Channels;
using Netcd.Backup;
using Netcd.Backup.Format;
using Netcd.Backup.Stores;

namespace Netcd.Recording;

/// <summary>
/// Adds all files to the store. Segments are stored in order, and the head after them. A call that fails is
/// repeated until the store is back. Thread safe.
/// </summary>
internal sealed class BackupUploader(
    IBackupStore store, IWriterLock writerLock, BackupHead first, RecorderOptions options, RecorderReport report,
    TimeProvider time)
{
    // With --once, an outage is left to the next run.
    private static readonly TimeSpan OnceTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    // While the cluster is idle, the head in a costly store gets this old at most. The health check allows a minute.
    private const int IdleDelaysMax = 6;
    private static readonly TimeSpan IdleLagMax = TimeSpan.FromSeconds(30);

    // The bytes limit long segments, and this the short ones: days of an outage.
    private const int QueuedMax = 100_000;

    private readonly Channel<Job> _jobs = Channel.CreateBounded<Job>(QueuedMax);
    private long _queuedBytes;
    private BackupHead _head = first;
    private BackupHead _stored = first;
    private long _storedAt = time.GetTimestamp();
    private long _changedAt = time.GetTimestamp();

    /// <summary>Whether enough is queued that the caller should wait for <see cref="FlushAsync"/>.</summary>
    public bool IsFull => Volatile.Read(ref _queuedBytes) > options.QueuedBytesMax;

    public long Writer { get; } = first.Writer;

    public ValueTask AddAsync(SegmentFile segment, CancellationToken cancellation)
    {
        report.Metrics.SetQueued(Interlocked.Add(ref _queuedBytes, segment.Content.Length));
        return _jobs.Writer.WriteAsync(new Job(segment, segment.Header.Position), cancellation);
    }

    /// <summary>Notes a later position of the last segment. It is dropped if the store is far behind.</summary>
    public void Advance(ClusterPosition position)
    {
        if (_jobs.Reader.Count < QueuedMax / 2)
        {
            _jobs.Writer.TryWrite(new Job(null, position));
        }
    }

    /// <summary>Waits until all that was added is in the store.</summary>
    public Task FlushAsync(CancellationToken cancellation) => FinishAsync(new Job(null, null), cancellation);

    /// <summary>Stores a snapshot after the segments that were added, and beside later ones.</summary>
    public async Task PutAsync(SnapshotName name, Stream content, CancellationToken cancellation)
    {
        await FlushAsync(cancellation);
        await PutAsync(name.ToString(), content, cancellation);
        await FinishAsync(new Job(null, null, name, SnapshotBytes: content.Length), cancellation);
    }

    /// <summary>Notes in the head that snapshots fail, until one is stored.</summary>
    public void NoteFailure(string text) => _jobs.Writer.TryWrite(new Job(null, null, Failure: text));

    /// <summary>Works until it is canceled.</summary>
    /// <exception cref="BackupException">Another writer has taken over, or a single run has given up.</exception>
    public async Task RunAsync(CancellationToken cancellation)
    {
        await foreach (var job in _jobs.Reader.ReadAllAsync(cancellation))
        {
            if (job.Segment is { } segment)
            {
                await PutAsync(segment.Header.Name, new MemoryStream(segment.Content.ToArray()), cancellation);
                report.Metrics.SetQueued(Interlocked.Add(ref _queuedBytes, -segment.Content.Length));
            }

            _head = _head with
            {
                Segment = job.Segment?.Header.Name ?? _head.Segment,
                Position = job.Position ?? _head.Position,
                SnapshotFailure = job.Failure ?? _head.SnapshotFailure,
            };
            _head = job.Snapshot?.ToString() is not { } snapshot ? _head : _head with
            {
                Snapshot = snapshot,
                SnapshotBytes = job.SnapshotBytes,
                FirstChecked = _head.FirstChecked ?? snapshot,
                SnapshotFailure = null,
            };
            var storesHead = job.Done is not null || (_jobs.Reader.Count == 0 && !CanHeadWait());
            if (storesHead)
            {
                await PutHeadAsync(cancellation);
            }

            if (storesHead || job.Segment is not null)
            {
                Report(job);
            }
        }
    }

    // Only the times and the Raft index advance in an idle cluster.
    private bool IsIdle() => _head.Position is { } now && _stored.Position is { } before
        && _stored == _head with
        {
            Position = now with
            {
                Current = before.Current,
                IndexLead = before.IndexLead,
                Access = now.Access is { } access && before.Access is { } old ? access with { Seen = old.Seen } : null,
            },
        };

    // The pauses grow with the idle time. The next occasion to write is one cut later.
    private bool CanHeadWait()
    {
        TimeSpan[] limits = [IdleLagMax, options.DelayMax * IdleDelaysMax, time.GetElapsedTime(_changedAt) / 4];
        return store.HasCostlyWrites && IsIdle() && time.GetElapsedTime(_storedAt) + options.CutInterval < limits.Min();
    }

    private async Task PutHeadAsync(CancellationToken cancellation)
    {
        var start = time.GetTimestamp();
        await PutAsync(BackupHead.FileName, new MemoryStream(_head.Encode()), cancellation);
        _changedAt = IsIdle() ? _changedAt : start;
        (_stored, _storedAt) = (_head, start);
    }

    private void Report(Job job)
    {
        if (_head is { Segment: { } name, Position: { } position } && ChangesName.Parse(name) is { } last)
        {
            report.Metrics.Stored(last.Timeline, position);
        }

        if (job.Snapshot is { } snapshot)
        {
            report.Metrics.Stored(snapshot);
        }

        job.Done?.SetResult();
    }

    private async Task FinishAsync(Job job, CancellationToken cancellation)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await _jobs.Writer.WriteAsync(job with { Done = done }, cancellation);
        await done.Task.WaitAsync(cancellation);
    }

    private async Task PutAsync(string name, Stream content, CancellationToken cancellation)
    {
        long? failedAt = null;
        while (true)
        {
            try
            {
                await writerLock.ConfirmAsync(cancellation);
                await store.PutAsync(name, content, cancellation);
                report.Metrics.CountWritten(name == BackupHead.FileName ? 0 : content.Length);
                if (failedAt is not null)
                {
                    report.Succeeded(FailureSource.Store, $"Writing to {store.Location} again");
                }

                return;
            }
            catch (IOException problem)
            {
                failedAt ??= time.GetTimestamp();
                if (options.IsOnce
                    && (problem is not StoreAwayException || time.GetElapsedTime(failedAt.Value) > OnceTimeout))
                {
                    throw new BackupException($"cannot write the backup: {problem.Message}", problem);
                }

                report.Failed(FailureSource.Store, $"cannot write the backup: {problem.Message}");
                await Task.Delay(Pause, time, cancellation);
            }
        }
    }

    private sealed record Job(
        SegmentFile? Segment, ClusterPosition? Position, SnapshotName? Snapshot = null, long SnapshotBytes = 0,
        string? Failure = null, TaskCompletionSource? Done = null);
}
