using Netcd.Base;

namespace Netcd.Scheduling;

/// <summary>Drives a loop with a thread of its own.</summary>
internal sealed class LoopThread(string name, ILoop loop, Action<Exception> failed, int stackBytes) : ILoopDriver
{
    private readonly WakeSignal _wake = new();

    // Set when pauses must end. A signal of its own, so that a pause does not use up a call of Wake.
    private readonly WakeSignal _hurry = new();
    private Thread? _thread;
    private int _threadId;
    private volatile bool _isJoined;

    public bool IsCurrent => Environment.CurrentManagedThreadId == Volatile.Read(ref _threadId);

    public void Start()
    {
        Invariant.Check(_thread is null, $"loop '{name}' is running already");
        var thread = new Thread(Run, stackBytes) { IsBackground = true, Name = name };

        // In this order, because a thread that the system refuses to start cannot be joined.
        thread.Start();
        _thread = thread;
    }

    public void Wake() => _wake.Set();

    public void Join()
    {
        Invariant.Check(!IsCurrent, $"loop '{name}' waits for itself");
        _isJoined = true;
        _hurry.Set();
        _wake.Set();
        _thread?.Join();
    }

    /// <summary>Rounds up, because the shortest time for which a thread can sleep is a millisecond.</summary>
    internal static int Milliseconds(TimeSpan time) => time == Timeout.InfiniteTimeSpan
        ? Timeout.Infinite
        : (int)Math.Clamp(Math.Ceiling(time.TotalMilliseconds), 0, int.MaxValue);

    private void Run()
    {
        Volatile.Write(ref _threadId, Environment.CurrentManagedThreadId);
        using var work = new StepTimer(name, waitsForDisk: false, TimeProvider.System);
        using var disk = new StepTimer(name, waitsForDisk: true, TimeProvider.System);
        try
        {
            for (var next = NextStep.Again; next.Kind != NextStepKind.Ended;)
            {
                var timer = next.Kind == NextStepKind.Disk ? disk : work;
                timer.Begin();
                next = loop.Step();
                timer.End();
                if (next.Kind == NextStepKind.Idle)
                {
                    _wake.Wait(Milliseconds(next.Time));
                }
                else if (next.Kind == NextStepKind.Pause && !_isJoined)
                {
                    _hurry.Wait(Milliseconds(next.Time));
                }
            }
        }
        catch (Exception failure)
        {
            failed(failure);
        }
        finally
        {
            // Another thread may get this id.
            Volatile.Write(ref _threadId, 0);
        }
    }
}
