using System.Runtime.CompilerServices;
using Google.Protobuf;
using Netcd.Base.GoSyntax;
using Netcd.Client;
using Netcd.Inspect.Reading;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;

namespace Netcd.Live;

/// <summary>Reads past changes through a watch, and detects when it has received all of them.</summary>
/// <remarks>
/// No event is marked as the last one, and a busy server can be silent for long. The proof of the end is an event of
/// the last revision or a later one, or a reliable progress notification. If the server has no such notifications, we
/// watch all keys, because every revision has an event. Only if that fails too, silence ends the history, with a
/// warning.
/// </remarks>
/// <param name="reader">The cluster.</param>
/// <param name="span">The keys.</param>
/// <param name="first">The first revision; if it has been compacted, reading begins after the compaction.</param>
/// <param name="last">The last revision to read.</param>
internal sealed class HistoryWatch(ClusterReader reader, KeySpan span, long first, long last) : IAsyncDisposable
{
    // Go's servers send 1,000 revisions at a time, and block writes while they read all later ones for each batch.
    private const long AllKeysRevisionsMax = 10_000;

    // Go's servers bring a watch up to date within 100 ms unless they are busy.
    private static readonly TimeSpan Silence = TimeSpan.FromMilliseconds(100);

    // The silence that ends a history if no proof is to be expected.
    private const int SilencesMax = 30;

    private readonly ProgressProbe _probe = new(reader.Client, UnsafeByteOperations.UnsafeWrap(span.Start));
    private readonly CancellationTokenSource _stop = new();

    // Revision 1 is that of the empty store.
    private long _first = Math.Max(first, 2);
    private ProgressSupport _progress;
    private bool _hasAllKeys;
    private bool _isLastChangePut;
    private EtcdWatcher? _watcher;
    private IAsyncEnumerator<WatchResponse>? _batches;
    private Task<bool> _next = Task.FromResult(false);

    /// <summary>Whether to leave out writes.</summary>
    public bool OnlyDeletions { get; init; }

    /// <summary>
    /// True if the span is one key that was written at the last revision, false if it is one key that does not exist
    /// then, and otherwise null.
    /// </summary>
    public bool? KeyExists { get; init; }

    private bool IsChangeMissing => KeyExists is { } exists && (exists || _isLastChangePut);

    public async IAsyncEnumerable<Event> ReadAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        await using var link = cancellation.Register(_stop.Cancel);
        var hasBegun = false;
        while (_first <= last && await NextAsync(hasBegun, cancellation) is { } batch)
        {
            hasBegun = true;
            foreach (var change in batch.Events.TakeWhile(change => change.Kv.ModRevision <= last))
            {
                var isPut = change.Type == Event.Types.EventType.Put;
                if (span.Contains(change.Kv.Key.Span) && !(isPut && OnlyDeletions))
                {
                    _isLastChangePut = isPut;
                    yield return change;
                }
            }

            if (batch.Events.Count > 0)
            {
                _first = batch.Events[^1].Kv.ModRevision + 1;
            }
            else if (_progress == ProgressSupport.Reliable && !IsChangeMissing)
            {
                _first = Math.Max(_first, batch.Header.Revision + 1);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await CloseAsync();
        await _probe.DisposeAsync();
        _stop.Dispose();
    }

    private async Task CloseAsync()
    {
        if (_watcher is not null)
        {
            await _watcher.DisposeAsync();
        }

        await ((Task)_next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_batches is not null)
        {
            await _batches.DisposeAsync();
        }
    }

    // Returns null if no change is left.
    private async Task<WatchResponse?> NextAsync(bool hasBegun, CancellationToken cancellation)
    {
        _stop.CancelAfter(reader.StallTimeout);
        try
        {
            if (_watcher is null && KeyExists != true)
            {
                _progress = await _probe.RunAsync(_stop.Token);
            }

            _batches ??= await OpenAsync(_stop.Token);
            return await HasNextAsync(_batches, _stop.Token) ? _batches.Current : null;
        }
        catch (CompactedException problem) when (
            !hasBegun && problem.CompactRevision >= _first && !(problem.CompactRevision > reader.CompactRevision))
        {
            // The server cancels a watch of compacted revisions, and reports the oldest revision that is left.
            _first = problem.CompactRevision + 1;
            await CloseAsync();
            _batches = null;
            return _first > last ? null : await NextAsync(hasBegun, cancellation);
        }
        catch (CompactedException problem)
        {
            throw new StoreReadException(
                $"revisions up to {problem.CompactRevision} were compacted while they were read: run the command again",
                problem);
        }
        catch (EtcdException problem)
        {
            throw new StoreReadException(problem.Message, problem);
        }
        catch (OperationCanceledException problem) when (!cancellation.IsCancellationRequested)
        {
            throw new StoreReadException(
                $"the history is incomplete: the server has not sent revisions {_first} to {last} within "
                + $"{GoDuration.Format(reader.StallTimeout)}. A longer --command-timeout waits longer",
                problem);
        }
        finally
        {
            // The time that the caller takes for a batch does not count.
            _stop.CancelAfter(Timeout.InfiniteTimeSpan);
        }
    }

    private async Task<IAsyncEnumerator<WatchResponse>> OpenAsync(CancellationToken cancellation)
    {
        _hasAllKeys = _progress != ProgressSupport.Reliable && KeyExists != true && last - _first < AllKeysRevisionsMax;
        try
        {
            _watcher = await WatchAsync(cancellation);
        }
        catch (EtcdException problem) when (_hasAllKeys && problem is not CompactedException)
        {
            // The user may not read all keys.
            _hasAllKeys = false;
            _watcher = await WatchAsync(cancellation);
        }

        return _watcher.ReadAllAsync(cancellation).GetAsyncEnumerator(cancellation);
    }

    private Task<EtcdWatcher> WatchAsync(CancellationToken cancellation)
    {
        var keys = _hasAllKeys ? KeySpan.All : span;
        var request = new WatchCreateRequest
        {
            Key = UnsafeByteOperations.UnsafeWrap(keys.Start),
            RangeEnd = UnsafeByteOperations.UnsafeWrap(keys.End),
            StartRevision = _first,

            // Go etcd takes minutes to divide the deletion of 100,000 keys, which may be none of ours.
            Fragment = !_hasAllKeys || reader.Client.Options.ReceiveBytesMax < int.MaxValue,
        };
        if (OnlyDeletions && !_hasAllKeys)
        {
            request.Filters.Add(WatchCreateRequest.Types.FilterType.Noput);
        }

        return reader.Client.Watch.OpenAsync(request, cancellation);
    }

    private async Task<bool> HasNextAsync(IAsyncEnumerator<WatchResponse> batches, CancellationToken cancellation)
    {
        // A busy Go server picks the watches that catch up at random, and rests for as long as each round took. So wait
        // for a proof as long as the user allows, but not until the call fails: a proxy with a namespace hides the
        // revisions of other keys, and its proof may never come.
        var expectsProof = _hasAllKeys && _progress == ProgressSupport.Premature;
        var limit = expectsProof ? reader.StallTimeout / 2 / Silence : SilencesMax;
        _next = batches.MoveNextAsync().AsTask();
        for (var silences = 0; silences < limit || _next.IsCompleted;)
        {
            try
            {
                return await _next.WaitAsync(Silence, cancellation);
            }
            catch (TimeoutException) when (_progress == ProgressSupport.Reliable)
            {
                await reader.Client.Watch.RequestProgressAsync(cancellation);
            }
            catch (TimeoutException)
            {
                // Silence counts only while the server answers. Go's servers search for past changes under a lock that
                // creating a watch needs too.
                await _probe.RoundTripAsync(cancellation);
                silences += IsChangeMissing ? 0 : 1;
            }
        }

        reader.WarnOfUnconfirmed(_first);
        return false;
    }
}
