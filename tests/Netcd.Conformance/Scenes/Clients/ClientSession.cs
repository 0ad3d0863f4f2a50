using System.Collections.Concurrent;
using System.Diagnostics;

namespace Netcd.Conformance.Scenes.Clients;

/// <summary>
/// Uses a client like an application: it holds a lease and a lock, writes keys, reads the last one back, and watches
/// them all. It never repeats a call, and opens a watch again where the last one ended.
/// </summary>
/// <remarks>
/// Calls begin at a fixed rate, and do not wait for each other. So a quick error counts as much as a timeout.
/// </remarks>
/// <param name="name">The name in results.</param>
/// <param name="client">The library.</param>
/// <param name="interval">The time between two writes, and between two reads.</param>
/// <param name="clock">The clock of the scene.</param>
internal sealed class ClientSession(string name, ISceneClient client, TimeSpan interval, Stopwatch clock) : IAsyncDisposable
{
    private const int ReasonsMax = 3;
    private const int ReasonLengthMax = 110;

    private static readonly TimeSpan WatchPause = TimeSpan.FromMilliseconds(200);

    // Valid as the name of a Kubernetes object.
    private readonly string _prefix = $"{string.Concat(name.ToLowerInvariant().Where(char.IsAsciiLetterOrDigit))}-";
    private readonly CancellationTokenSource _callsEnd = new();
    private readonly CancellationTokenSource _watchEnd = new();
    private readonly ConcurrentDictionary<string, (TimeSpan Began, TimeSpan Ended)> _acknowledged = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _seen = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, int> _reasons = new(StringComparer.Ordinal);
    private readonly ConcurrentQueue<(TimeSpan Took, bool HasFailed)> _calls = new();
    private Task _calling = Task.CompletedTask;
    private Task _watching = Task.CompletedTask;
    private volatile string? _lastKey;
    private string? _leaseKey;
    private string? _lockKey;
    private long _newest;
    private int _wrongReads;
    private int _watchesEnded;

    /// <summary>Tells whether to begin no call just now.</summary>
    public required Func<bool> IsQuiet { get; init; }

    /// <summary>The times at which writes were acknowledged.</summary>
    public IEnumerable<TimeSpan> Acknowledgements => _acknowledged.Values.Select(static write => write.Ended);

    public bool HasSeenAnEvent => _seen.Keys.Any(_acknowledged.ContainsKey);

    public bool HasSeenAllEvents => _acknowledged.Keys.All(_seen.ContainsKey);

    /// <summary>Returns the longest part of a period that has none of the given times.</summary>
    public static TimeSpan LongestGap(IEnumerable<TimeSpan> times, TimeSpan begin, TimeSpan end)
    {
        List<TimeSpan> ordered = [begin, .. times.Where(time => time > begin && time < end).Order(), end];
        return ordered.Zip(ordered.Skip(1), static (earlier, later) => later - earlier).Max();
    }

    /// <param name="revision">A revision that the cluster has reached.</param>
    public async Task StartAsync(long revision)
    {
        _leaseKey = await client.HoldLeaseAsync($"lease/{_prefix}");
        _lockKey = await client.HoldLockAsync($"lock/{_prefix}");
        _newest = revision;
        _watching = Task.Run(WatchAsync);
        _calling = Task.Run(CallSteadilyAsync);
    }

    /// <summary>Begins no more calls, and waits for the open ones. The watch, the lease and the lock go on.</summary>
    public async Task StopCallsAsync()
    {
        await _callsEnd.CancelAsync();
        await _calling;
    }

    /// <param name="begin">When the first fault began.</param>
    /// <param name="end">When the calls stopped.</param>
    /// <param name="stored">The keys in the cluster; null if no member serves.</param>
    public ClientCounts Count(TimeSpan begin, TimeSpan end, IReadOnlySet<string>? stored)
    {
        // A write that was acknowledged before another one began has a lower revision.
        var reached = _acknowledged.Where(write => _seen.ContainsKey(write.Key)).Select(static write => write.Value.Began).DefaultIfEmpty().Max();
        var unseen = _acknowledged.Where(write => !_seen.ContainsKey(write.Key)).Select(static write => write.Value.Ended).ToList();
        return new ClientCounts(name)
        {
            Calls = _calls.Count,
            Rate = 2 / interval.TotalSeconds,
            Failed = _calls.Count(static call => call.HasFailed),
            Outage = LongestGap(Acknowledgements, begin, end),
            SlowestAnswer = _calls.Max(static call => call.Took),
            WrongReads = _wrongReads,
            WatchesEnded = _watchesEnded,
            EventsLost = unseen.Count(ended => ended < reached),
            EventsOwed = unseen.Count(ended => ended >= reached),
            WritesLost = _acknowledged.Keys.Count(key => IsGone(client.KeyPrefix + key)),
            IsLeaseLost = IsGone(_leaseKey),
            IsLockLost = IsGone(_lockKey),
            Reasons = [.. _reasons.OrderByDescending(static one => one.Value).Take(ReasonsMax).Select(static one => $"{one.Value} x {one.Key}")],
        };

        bool IsGone(string? key) => key is not null && stored?.Contains(key) == false;
    }

    public async ValueTask DisposeAsync()
    {
        await _callsEnd.CancelAsync();
        await _watchEnd.CancelAsync();
        await client.DisposeAsync();
        await Task.WhenAll(_watching, _calling).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _callsEnd.Dispose();
        _watchEnd.Dispose();
    }

    private async Task CallSteadilyAsync()
    {
        using var timer = new PeriodicTimer(interval);
        var open = new List<Task>();
        for (var number = 1; !_callsEnd.IsCancellationRequested; number++)
        {
            open.RemoveAll(static call => call.IsCompleted);
            if (!IsQuiet())
            {
                var key = $"{_prefix}{number}";
                open.Add(_lastKey is { } last ? CallAsync(() => ReadAsync(last)) : Task.CompletedTask);
                open.Add(CallAsync(() => WriteAsync(key)));
            }

            await timer.WaitForNextTickAsync(CancellationToken.None);
        }

        await Task.WhenAll(open);
    }

    private async Task WriteAsync(string key)
    {
        var began = clock.Elapsed;
        await client.PutAsync(key, key);
        _acknowledged[key] = (began, clock.Elapsed);
        _lastKey = key;
    }

    private async Task ReadAsync(string key)
    {
        if (await client.GetAsync(key) != key)
        {
            Interlocked.Increment(ref _wrongReads);
        }
    }

    private async Task CallAsync(Func<Task> call)
    {
        var began = clock.Elapsed;
        try
        {
            await call();
            _calls.Enqueue((clock.Elapsed - began, false));
        }
        catch (Exception problem)
        {
            _calls.Enqueue((clock.Elapsed - began, true));
            Note(problem.Message);
        }
    }

    private async Task WatchAsync()
    {
        while (!_watchEnd.IsCancellationRequested)
        {
            try
            {
                await client.WatchAsync(_prefix, _newest + 1, See, _watchEnd.Token);
            }
            catch (Exception problem) when (!_watchEnd.IsCancellationRequested)
            {
                _watchesEnded++;
                Note($"watch: {problem.Message}");
                await Task.Delay(WatchPause);
            }
        }
    }

    private void See(string key, long revision)
    {
        _seen[key] = true;
        _newest = Math.Max(_newest, revision);
    }

    private void Note(string error)
    {
        var text = error.ReplaceLineEndings(" ").Replace('|', '/');
        _reasons.AddOrUpdate(text[..Math.Min(text.Length, ReasonLengthMax)], 1, static (_, count) => count + 1);
    }
}
