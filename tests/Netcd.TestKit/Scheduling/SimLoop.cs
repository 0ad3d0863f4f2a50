using Netcd.Base;
using Netcd.Scheduling;

namespace Netcd.TestKit;

/// <summary>Drives a loop, or a job in a lane, with events.</summary>
internal sealed class SimLoop(SimProcess process, string name, ILoop loop, Action<Exception> failed, Action? ended)
    : SimEvent(process, name), ILoopDriver
{
    // A loop that is told to end finishes its queue first.
    private const int StepsToEndMax = 1_000_000;

    // What the last step asked for; null before the start.
    private NextStepKind? _state;
    private bool _isWoken;

    public bool IsCurrent => Process.Scheduler.Current == this;

    public void Start()
    {
        Invariant.Check(_state is null, $"loop '{Name}' is running already");
        Continue(NextStep.Again);
    }

    public void Wake()
    {
        if (_state == NextStepKind.Idle)
        {
            Continue(NextStep.Again);
        }
        else
        {
            _isWoken = true;
        }
    }

    // A thread would wait while the loop's own thread takes these steps.
    public void Join()
    {
        Invariant.Check(!IsCurrent, $"loop '{Name}' waits for itself");
        var scheduler = Process.Scheduler;
        var caller = scheduler.Current;
        scheduler.Current = this;
        for (var steps = 0; _state is not (null or NextStepKind.Ended); steps++)
        {
            Invariant.Check(steps < StepsToEndMax, $"loop '{Name}' does not end");
            Step();
        }

        Ticket = 0;
        scheduler.Current = caller;
    }

    internal override void Run()
    {
        if (_state != NextStepKind.Ended && (_state != NextStepKind.Disk || !Process.HoldsForDisk(this)))
        {
            Step();
        }
    }

    private void Step()
    {
        _state = NextStepKind.Again;
        NextStep next;
        try
        {
            next = loop.Step();
        }
        catch (Exception failure)
        {
            _state = NextStepKind.Ended;
            failed(failure);
            return;
        }

        Invariant.Check(ended is null || next.Kind != NextStepKind.Idle, $"job '{Name}' is idle, and nobody can wake it");
        if (next.Kind == NextStepKind.Idle && _isWoken)
        {
            _isWoken = false;
            next = NextStep.Again;
        }

        Continue(next);
    }

    private void Continue(NextStep next)
    {
        _state = next.Kind;
        if (next.Kind == NextStepKind.Ended)
        {
            ended?.Invoke();
        }
        else if (next.Kind == NextStepKind.Disk)
        {
            Process.Scheduler.Schedule(this, Process.DiskDelay());
        }
        else if (next.Time != Timeout.InfiniteTimeSpan)
        {
            Process.Scheduler.Schedule(this, Process.Time.TrueTimeOf(next.Time) + Process.TurnDelay(Name));
        }
    }
}
