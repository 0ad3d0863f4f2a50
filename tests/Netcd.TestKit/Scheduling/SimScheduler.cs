using Netcd.Base;

namespace Netcd.TestKit;

/// <summary>
/// Runs the events of any number of processes on the calling thread, in the order of their simulated times. Time jumps
/// from one event to the next. Not thread safe.
/// </summary>
public sealed class SimScheduler(Prng prng)
{
    private readonly PriorityQueue<SimEvent, (long Time, long Ticket)> _queue = new();
    private long _tickets;

    /// <summary>The source of all delays.</summary>
    public Prng Prng => prng;

    /// <summary>True time since the start. Each process has its own clock.</summary>
    public TimeSpan Now { get; private set; }

    /// <summary>The event that is running; null between events.</summary>
    public SimEvent? Current { get; internal set; }

    /// <summary>The number of events that have run.</summary>
    public long Events { get; private set; }

    /// <summary>Called before each event.</summary>
    public Action<SimEvent>? Starting { get; set; }

    /// <summary>Called after each event.</summary>
    public Action<SimEvent>? Finished { get; set; }

    /// <summary>Runs the next event if it is due by the given time; false if there is none.</summary>
    public bool RunNext(TimeSpan until)
    {
        Invariant.Check(Current is null, $"an event runs the scheduler");
        while (_queue.TryPeek(out var next, out var place) && place.Time <= until.Ticks)
        {
            _queue.Dequeue();
            if (next.Ticket != place.Ticket || !next.Process.IsAlive)
            {
                continue;
            }

            Now = TimeSpan.FromTicks(place.Time);
            if (next.Process.PausedUntil > Now)
            {
                Schedule(next, next.Process.PausedUntil - Now + next.Process.Pace.Resume(prng));
                continue;
            }

            Run(next);
            return true;
        }

        return false;
    }

    /// <summary>Runs all events of the given time.</summary>
    public void RunFor(TimeSpan time) => RunUntil(static () => false, time);

    /// <summary>Runs events until the condition holds; false if it does not within the given time.</summary>
    public bool RunUntil(Func<bool> condition, TimeSpan within)
    {
        var until = Now + within;
        while (!condition())
        {
            if (!RunNext(until))
            {
                Now = until;
                return condition();
            }
        }

        return true;
    }

    /// <summary>Gives an event a new place in the queue.</summary>
    internal void Schedule(SimEvent what, TimeSpan delay)
    {
        what.Ticket = ++_tickets;
        _queue.Enqueue(what, (Now.Ticks + delay.Ticks, what.Ticket));
    }

    private void Run(SimEvent next)
    {
        next.Ticket = 0;
        Events++;
        Starting?.Invoke(next);
        Current = next;
        try
        {
            next.Run();
        }
        finally
        {
            Current = null;
        }

        Finished?.Invoke(next);
    }
}
