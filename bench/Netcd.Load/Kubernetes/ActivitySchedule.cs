using Netcd.Base;

namespace Netcd.Load.Kubernetes;

/// <summary>Merges recurring activities into one schedule. Its seed is fixed, so all servers get one load.</summary>
internal sealed class ActivitySchedule
{
    private readonly Prng _random = new(2);
    private readonly PriorityQueue<(Func<double> Pause, Func<int, Task> Act), double> _next = new();
    private double _nowSeconds;

    /// <summary>Adds an activity of independent clients, with random pauses. The action gets a random number.</summary>
    public void PerSecond(double rate, Func<int, Task> act)
    {
        _next.Enqueue((Pause, act), _nowSeconds + Pause());

        double Pause() => -Math.Log(_random.Next(1, 1_000_000) / 1e6) / rate;
    }

    /// <summary>Adds a periodic activity, which first runs after one period.</summary>
    public void Every(double seconds, Func<Task> act) =>
        _next.Enqueue((() => seconds, _ => act()), _nowSeconds + seconds);

    /// <summary>
    /// Returns the next part of the schedule. Times count from the start of that part. If the caller stops early, the
    /// next part begins there.
    /// </summary>
    public IEnumerable<(TimeSpan Due, Func<Task> Act)> Take(double seconds)
    {
        var start = _nowSeconds;
        while (_next.TryPeek(out var activity, out var due) && due <= start + seconds)
        {
            _next.DequeueEnqueue(activity, due + activity.Pause());
            var number = _random.Next(int.MaxValue);
            _nowSeconds = due;
            yield return (TimeSpan.FromSeconds(due - start), () => activity.Act(number));
        }

        _nowSeconds = start + seconds;
    }
}
