using Netcd.Base.Metrics;

namespace Netcd.Store.Watch;

/// <summary>
/// The time that the notifier takes for its responses. Reading the clock for each response with events would cost about
/// as much as queueing it, so the responses of one round share their time equally. The notifier writes, and any thread
/// reads. Upstream: sendLoop in server/etcdserver/api/v3rpc/watch.go.
/// </summary>
public sealed class WatchTimes(TimeProvider time)
{
    private long _started;
    private int _responses;
    private long _events;

    /// <summary>One observation for each response with events.</summary>
    public Histogram ResponseSeconds { get; } = NewHistogram();

    /// <summary>The same, divided by the number of events in a response.</summary>
    public Histogram EventSeconds { get; } = NewHistogram();

    /// <summary>One observation for each request that creates or cancels a watcher.</summary>
    public Histogram ControlSeconds { get; } = NewHistogram();

    /// <summary>One observation for each round of progress notifications on a stream.</summary>
    public Histogram ProgressSeconds { get; } = NewHistogram();

    /// <summary>Called before a response may be made.</summary>
    internal void BeginResponse()
    {
        if (_responses == 0)
        {
            _started = time.GetTimestamp();
        }
    }

    internal void CountResponse(int events)
    {
        _responses++;
        _events += events;
    }

    internal void EndRound()
    {
        if (_responses > 0)
        {
            var seconds = time.GetElapsedTime(_started).TotalSeconds;
            ResponseSeconds.Observe(seconds / _responses, _responses);
            EventSeconds.Observe(seconds / Math.Max(1, _events), _responses);
            (_responses, _events) = (0, 0);
        }
    }

    private static Histogram NewHistogram() => new(Histogram.Exponential(0.001, 2, 14));
}
