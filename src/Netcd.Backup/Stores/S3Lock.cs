using System.Diagnostics;
using System.Net;
using Amazon.S3.Model;
using Netcd.Backup.Format;

namespace Netcd.Backup.Stores;

/// <summary>
/// The writer's lock as an object that it keeps rewriting. Another writer takes over only after it has seen the object
/// unchanged for a while, so the two need no common clock.
/// </summary>
/// <remarks>
/// A writer that was paused can still finish one upload after it has lost the lock. That file has a lower writer number
/// in its name, and readers leave it out.
/// </remarks>
internal sealed class S3Lock : IWriterLock
{
    private const int ContentCharsMax = 1024;

    private static readonly TimeSpan RenewEvery = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan TrustedFor = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan StaleAfter = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(1);

    private readonly S3Calls _calls;
    private readonly string _location;
    private readonly string _bucket;
    private readonly string _key;
    private readonly string _own;
    private readonly SemaphoreSlim _renewing = new(1);
    private readonly CancellationTokenSource _stop = new();
    private Task _renewals = Task.CompletedTask;
    private long _renewedAt;
    private long _count;
    private bool _isConditional = true;

    private S3Lock(S3Calls calls, string location, string bucket, string key, string holder)
    {
        (_calls, _location, _bucket, _key) = (calls, location, bucket, key);
        _own = $"{holder}\n{Guid.NewGuid():N}\n";
    }

    /// <exception cref="BackupException">Another writer is running.</exception>
    internal static async Task<S3Lock> TakeAsync(
        S3Calls calls, string location, string bucket, string key, string holder, CancellationToken cancellation)
    {
        var taken = new S3Lock(calls, location, bucket, key, holder);
        var first = await taken.ReadAsync(cancellation);
        var (now, start) = (first, Stopwatch.GetTimestamp());
        while (now is not null && now == first && Stopwatch.GetElapsedTime(start) < StaleAfter)
        {
            await Task.Delay(LookEvery, cancellation);
            now = await taken.ReadAsync(cancellation);
        }

        // A server that ignores conditions lets two writers pass. The read afterwards shows which one was last.
        if ((now is not null && now != first) || !await taken.TryWriteAsync(now, cancellation)
            || !taken.IsOwn(await taken.ReadAsync(cancellation)))
        {
            throw WriterLocks.Held(location, (await taken.ReadAsync(cancellation) ?? now)?.Holder ?? "");
        }

        taken._renewals = taken.KeepAsync();
        return taken;
    }

    public Task ConfirmAsync(CancellationToken cancellation) => RenewAsync(TrustedFor, cancellation);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _renewals;
        using var limit = new CancellationTokenSource(RenewEvery);
        try
        {
            if (IsOwn(await ReadAsync(limit.Token)))
            {
                await _calls.RunAsync(
                    FileNames.Lock, 0, (s3, token) => s3.DeleteObjectAsync(_bucket, _key, token), limit.Token);
            }
        }
        catch (Exception problem) when (problem is IOException or OperationCanceledException)
        {
            // The next writer waits until the lock is stale.
        }

        _stop.Dispose();
        _renewing.Dispose();
    }

    private bool IsOwn(LockObject? found) => found?.Content.StartsWith(_own, StringComparison.Ordinal) == true;

    private async Task KeepAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                await Task.Delay(RenewEvery, _stop.Token);
                await RenewAsync(TimeSpan.Zero, _stop.Token);
            }
            catch (Exception problem) when (problem is IOException or BackupException or OperationCanceledException)
            {
                // The next confirmation tries again, and reports it.
            }
        }
    }

    private async Task RenewAsync(TimeSpan age, CancellationToken cancellation)
    {
        if (Stopwatch.GetElapsedTime(Volatile.Read(ref _renewedAt)) < age)
        {
            return;
        }

        await _renewing.WaitAsync(cancellation);
        try
        {
            var found = await ReadAsync(cancellation);
            if (found is not null && !IsOwn(found))
            {
                Volatile.Write(ref _renewedAt, 0);
                throw WriterLocks.Lost(_location, found.Holder);
            }

            if (!await TryWriteAsync(found, cancellation))
            {
                throw new IOException($"{_location}: the lock changed while it was renewed");
            }
        }
        finally
        {
            _renewing.Release();
        }
    }

    private async Task<LockObject?> ReadAsync(CancellationToken cancellation)
    {
        try
        {
            return await _calls.RunAsync(
                FileNames.Lock,
                0,
                async (s3, limit) =>
                {
                    using var response = await s3.GetObjectAsync(_bucket, _key, limit);
                    using var reader = new StreamReader(response.ResponseStream);
                    var text = new char[ContentCharsMax];
                    return new LockObject(new string(text, 0, await reader.ReadBlockAsync(text, limit)), response.ETag);
                },
                cancellation);
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    private async Task<bool> TryWriteAsync(LockObject? expected, CancellationToken cancellation)
    {
        var start = Stopwatch.GetTimestamp();
        var request = new PutObjectRequest
        {
            BucketName = _bucket,
            Key = _key,
            ContentBody = $"{_own}{++_count}\n",
            UseChunkEncoding = false,
            IfMatch = _isConditional ? expected?.Tag : null,
            IfNoneMatch = _isConditional && expected is null ? "*" : null,
        };
        try
        {
            await _calls.RunAsync(FileNames.Lock, 0, (s3, limit) => s3.PutObjectAsync(request, limit), cancellation);
            Volatile.Write(ref _renewedAt, start);
            return true;
        }
        catch (IOException problem) when (S3Calls.StatusOf(problem)
            is HttpStatusCode.PreconditionFailed or HttpStatusCode.Conflict)
        {
            return false;
        }
        catch (IOException problem) when (_isConditional && S3Calls.StatusOf(problem) == HttpStatusCode.NotImplemented)
        {
            _isConditional = false;
            return await TryWriteAsync(expected, cancellation);
        }
    }

    private sealed record LockObject(string Content, string Tag)
    {
        public string Holder => Content.Split('\n')[0];
    }
}
