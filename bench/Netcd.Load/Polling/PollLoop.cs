using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Win32.SafeHandles;
using Netcd.Native.Sockets;

namespace Netcd.Load.Polling;

/// <summary>
/// Runs sockets, timers and the code that awaits them on one thread. The load generator shares the processors with the
/// server, and handing work between threads would cost it more than the work itself.
/// </summary>
internal sealed class PollLoop : SynchronizationContext, IDisposable
{
    private const long TimerToken = -1;

    private readonly Epoll _epoll = new();
    private readonly SafeFileHandle _timer = LoadSystemCalls.NewTimer();
    private readonly List<PolledSocket> _sockets = [];
    private readonly Queue<PolledSocket> _readable = [];
    private readonly Queue<PolledSocket> _writing = [];
    private readonly PriorityQueue<TaskCompletionSource, long> _sleepers = new();
    private readonly ConcurrentQueue<(SendOrPostCallback Act, object? State)> _posted = new();
    private long _alarm;

    private PollLoop() =>
        LoadException.ThrowUnless(_epoll.TryAdd((int)_timer.DangerousGetHandle(), TimerToken), "cannot poll a timer");

    /// <summary>Runs after the input of a round has been processed, and before its output is sent.</summary>
    public Action? BeforeSending { get; set; }

    /// <summary>Runs a task on a new loop, and closes the loop's sockets afterwards.</summary>
    public static Task<T> RunAsync<T>(Func<PollLoop, Task<T>> start) => Task.Factory.StartNew(
        () =>
        {
            using var loop = new PollLoop();
            SetSynchronizationContext(loop);
            var task = start(loop);
            loop.RunUntil(task);
            return task.GetAwaiter().GetResult();
        },
        CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    public void Add(PolledSocket socket)
    {
        _sockets.Add(socket);
        LoadException.ThrowUnless(_epoll.TryAdd(socket.Descriptor, _sockets.Count), "cannot poll a socket");
    }

    /// <summary>Lets a socket send at the end of this round.</summary>
    public void SendSoon(PolledSocket socket) => _writing.Enqueue(socket);

    /// <summary>Waits for a <see cref="Stopwatch"/> timestamp, without rounding to milliseconds.</summary>
    public Task UntilAsync(long timestamp)
    {
        var sleeper = new TaskCompletionSource();
        _sleepers.Enqueue(sleeper, timestamp);
        return sleeper.Task;
    }

    public Task DelayAsync(double seconds) =>
        UntilAsync(Stopwatch.GetTimestamp() + (long)(seconds * Stopwatch.Frequency));

    // No other thread has work for the loop, so there is nobody to wake.
    public override void Post(SendOrPostCallback d, object? state) => _posted.Enqueue((d, state));

    public void Dispose()
    {
        _sockets.ForEach(socket => socket.Dispose());
        _timer.Dispose();
        _epoll.Dispose();
    }

    private void RunUntil(Task task)
    {
        while (true)
        {
            for (var left = _readable.Count; left > 0; left--)
            {
                if (_readable.Dequeue() is var socket && socket.ReceiveSome())
                {
                    _readable.Enqueue(socket);
                }
            }

            RunDueWork();
            if (task.IsCompleted)
            {
                return;
            }

            BeforeSending?.Invoke();
            while (_writing.TryDequeue(out var socket))
            {
                socket.Send();
            }

            Wait(_readable.Count > 0 || !_posted.IsEmpty);
        }
    }

    private void RunDueWork()
    {
        var now = Stopwatch.GetTimestamp();
        while (_sleepers.TryPeek(out _, out var due) && due <= now)
        {
            _sleepers.Dequeue().SetResult();
        }

        while (_posted.TryDequeue(out var posted))
        {
            posted.Act(posted.State);
        }
    }

    private void Wait(bool hasWork)
    {
        if (hasWork)
        {
            _epoll.Interrupt();
        }
        else if (_sleepers.TryPeek(out _, out var due) && due != _alarm)
        {
            LoadSystemCalls.SetTimer(_timer, _alarm = due);
        }

        foreach (var change in _epoll.Wait())
        {
            if (change.Token > 0 && _sockets[(int)change.Token - 1] is var socket && socket.Notice(change))
            {
                _readable.Enqueue(socket);
            }
        }
    }
}
