using System.Text;
using Netcd.Backup.Format;

namespace Netcd.Backup.Stores;

/// <summary>
/// The writer's lock as an object. Another writer takes over only after it has seen the object unchanged for a while,
/// so the two need no common clock. The holder rewrites it before it adds or deletes a file, and when another writer
/// requests it. An idle holder only reads, because each write leaves a version in some buckets.
/// </summary>
/// <remarks>
/// A writer that was paused can still finish one upload after it has lost the lock. That file has a lower writer number
/// in its name, and readers leave it out. Early releases make no request, so they can take over from an idle holder.
/// </remarks>
internal sealed class S3Lock : IWriterLock
{
    internal const string RequestName = "lock-request";

    private static readonly TimeSpan AnswerEvery = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan TrustedFor = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan StaleAfter = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(1);

    // Without conditions, two writers can pass at once. After this time, the write of the other one has arrived.
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(1);

    private readonly S3Calls _calls;
    private readonly S3LockFiles _files;
    private readonly string _location;
    private readonly string _own;
    private readonly SemaphoreSlim _renewing = new(1);
    private readonly CancellationTokenSource _stop = new();
    private Task _answers = Task.CompletedTask;
    private string? _answered;
    private long _writer = long.MaxValue;

    // Invariant: these change only under _renewing, once the lock is taken.
    private long _renewedAt;
    private long _count;
    private string? _lostTo;

    private S3Lock(S3Calls calls, S3LockFiles files, string location, string holder)
    {
        (_calls, _files, _location) = (calls, files, location);
        _own = $"{holder}\n{Guid.NewGuid():N}\n";
    }

    private TimeProvider Time => _calls.Time;

    /// <exception cref="BackupException">Another writer is running.</exception>
    internal static async Task<S3Lock> TakeAsync(
        S3Calls calls, S3LockFiles files, string location, string holder, CancellationToken cancellation)
    {
        var taken = new S3Lock(calls, files, location, holder);
        await taken.TakeAsync(cancellation);
        taken._answers = taken.AnswerAsync();
        return taken;
    }

    public Task ConfirmAsync(CancellationToken cancellation) =>
        _calls.RetryAsync(() => CheckAsync(Renewal.Never, cancellation), cancellation);

    /// <summary>Makes one attempt to confirm the lock, without a write.</summary>
    internal Task LookAsync(CancellationToken cancellation) => CheckAsync(Renewal.Never, cancellation);

    /// <summary>Makes one attempt to ensure that no other writer can take over in the next seconds.</summary>
    internal Task ExtendAsync(CancellationToken cancellation) => CheckAsync(Renewal.IfOld, cancellation);

    /// <summary>Notes the number of this writer, from a head that it is about to store.</summary>
    internal void NoteHead(byte[] head) => Volatile.Write(ref _writer, WriterOf(head) ?? long.MaxValue);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _answers;
        using var limit = new CancellationTokenSource(TrustedFor);
        try
        {
            // Another writer may be just taking over an old lock. A deletion has no condition, but a renewal has.
            await ExtendAsync(limit.Token);
            if (IsOwn(await _files.ReadAsync(FileNames.Lock, limit.Token)))
            {
                if (_answered is not null)
                {
                    await _files.DeleteAsync(RequestName, limit.Token);
                }

                await _files.DeleteAsync(FileNames.Lock, limit.Token);
            }
        }
        catch (Exception problem) when (problem is IOException or BackupException or OperationCanceledException)
        {
            // The next writer waits until the lock is stale.
        }

        _stop.Dispose();
        _renewing.Dispose();
    }

    private static long? WriterOf(byte[] head)
    {
        try
        {
            return BackupHead.Parse(head).Writer;
        }
        catch (BackupException)
        {
            return null;
        }
    }

    private static string HolderOf(S3LockFiles.Content? found) => found?.Text.Split('\n')[0] ?? "";

    private bool IsOwn(S3LockFiles.Content? found) => found?.Text.StartsWith(_own, StringComparison.Ordinal) == true;

    private string NextText() => $"{_own}{++_count}\n";

    private async Task TakeAsync(CancellationToken cancellation)
    {
        var first = await ReadAsync();
        var now = first;
        if (first is not null)
        {
            await _calls.RetryAsync(() => _files.WriteAsync(RequestName, _own, cancellation), cancellation);
            _answered = _own;
            for (var start = Time.GetTimestamp(); now == first && Time.GetElapsedTime(start) < StaleAfter;)
            {
                await Task.Delay(LookEvery, Time, cancellation);
                now = await ReadAsync();
            }
        }

        if (now is null || now == first)
        {
            // If only the answer to an attempt was lost, the next one fails. So the read at the end decides.
            _renewedAt = Time.GetTimestamp();
            await _calls.RetryAsync(() => _files.TryReplaceAsync(now, NextText(), cancellation), cancellation);
            if (IsOwn(await ReadAsync())
                && await _calls.RetryAsync(() => _files.ProbeAsync(now, NextText(), cancellation), cancellation))
            {
                await Task.Delay(Settling, Time, cancellation);
            }
        }

        if (await ReadAsync() is var last && !IsOwn(last))
        {
            throw WriterLocks.Held(_location, HolderOf(last ?? now));
        }

        Task<S3LockFiles.Content?> ReadAsync() =>
            _calls.RetryAsync(() => _files.ReadAsync(FileNames.Lock, cancellation), cancellation);
    }

    private async Task AnswerAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                await Task.Delay(AnswerEvery, Time, _stop.Token);
                var request = await _files.ReadAsync(RequestName, _stop.Token);
                if (request is not null && request.Text != _answered)
                {
                    await CheckAsync(Renewal.Always, _stop.Token);
                    _answered = request.Text;
                }
            }
            catch (Exception problem) when (problem is IOException or BackupException or OperationCanceledException)
            {
                // The next confirmation tries again, and reports it.
            }
        }
    }

    private async Task<bool> CheckAsync(Renewal renewal, CancellationToken cancellation)
    {
        await _renewing.WaitAsync(cancellation);
        try
        {
            if (_lostTo is null && (renewal == Renewal.Always || Time.GetElapsedTime(_renewedAt) >= TrustedFor))
            {
                _lostTo = await FindSuccessorAsync(renewal != Renewal.Never, cancellation);
            }

            return _lostTo is null ? true : throw WriterLocks.Lost(_location, _lostTo);
        }
        finally
        {
            _renewing.Release();
        }
    }

    // Returns the writer that has taken over; null if there is none.
    private async Task<string?> FindSuccessorAsync(bool renews, CancellationToken cancellation)
    {
        var found = await _files.ReadAsync(FileNames.Lock, cancellation);
        if (found is not null && (!IsOwn(found) || !renews))
        {
            return IsOwn(found) ? null : HolderOf(found);
        }

        // A missing lock was either deleted by hand, or by a writer that has taken over and already ended.
        if (found is null && await FindLaterWriterAsync(cancellation) is { } ended)
        {
            return ended;
        }

        var start = Time.GetTimestamp();
        if (!await _files.TryReplaceAsync(found, NextText(), cancellation))
        {
            return await _files.ReadAsync(FileNames.Lock, cancellation) is { } other && !IsOwn(other)
                ? HolderOf(other)
                : throw new StoreAwayException($"{_location}: the lock changed while it was renewed", null);
        }

        // The write may have replaced the lock of a writer that took over just after the read.
        if (_files.IsUnconditional && Time.GetElapsedTime(_renewedAt) >= StaleAfter)
        {
            await Task.Delay(Settling, Time, cancellation);
            var settled = await _files.ReadAsync(FileNames.Lock, cancellation);
            if ((IsOwn(settled) ? await FindLaterWriterAsync(cancellation) : HolderOf(settled)) is { } rival)
            {
                return rival;
            }
        }

        _renewedAt = start;
        return null;
    }

    private async Task<string?> FindLaterWriterAsync(CancellationToken cancellation) =>
        await _files.ReadAsync(BackupHead.FileName, cancellation) is { } head
        && WriterOf(Encoding.UTF8.GetBytes(head.Text)) is { } writer && writer > Volatile.Read(ref _writer)
            ? $"run {writer}"
            : null;

    private enum Renewal
    {
        Never,
        IfOld,
        Always,
    }
}
