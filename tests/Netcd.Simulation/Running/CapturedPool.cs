using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using Netcd.TestKit;

namespace Netcd.Simulation.Running;

/// <summary>
/// Makes the framework's thread pool a part of the simulation. The pool gets one thread, which is blocked for good, so
/// work stays in the pool's queue. After each event, that work is taken out and becomes events of the same process.
/// Asynchronous code, the framework's included, thus runs as in production, but in an order that the seed decides.
/// </summary>
/// <remarks>The queue is private to the runtime. If a release of .NET changes it, the constructor throws.</remarks>
internal sealed class CapturedPool
{
    private readonly ConcurrentQueue<object> _queue;

    public CapturedPool()
    {
        const BindingFlags Hidden = BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance;
        var owner = typeof(ThreadPool).GetField("s_workQueue", Hidden)?.GetValue(null);
        _queue = owner?.GetType().GetField("workItems", Hidden)?.GetValue(owner) as ConcurrentQueue<object>
            ?? throw Unknown();
        if (!ThreadPool.SetMinThreads(1, 1) || !ThreadPool.SetMaxThreads(1, 1))
        {
            throw Unknown();
        }

        using var blocked = new ManualResetEventSlim();
        ThreadPool.UnsafeQueueUserWorkItem(
            static begun =>
            {
                begun.Set();
                Thread.Sleep(Timeout.Infinite);
            },
            blocked,
            preferLocal: false);
        blocked.Wait();

        var probe = Task.Run(static () => { });
        if (!_queue.TryDequeue(out var item) || item != probe)
        {
            throw Unknown();
        }

        Execute(item);
    }

    /// <summary>Turns the queued work into events of a process.</summary>
    public void GiveTo(SimProcess process)
    {
        while (_queue.TryDequeue(out var item))
        {
            var work = item;
            process.Post("pool", () => Execute(work));
        }
    }

    /// <summary>Drops the work that a finished seed has left.</summary>
    public void Clear() => _queue.Clear();

    private static NotSupportedException Unknown() =>
        new($"the thread pool of .NET {Environment.Version} is not built as {nameof(CapturedPool)} expects");

    private static void Execute(object item)
    {
        if (item is Task task)
        {
            ExecuteDirectly(task, Thread.CurrentThread);
        }
        else
        {
            ((IThreadPoolWorkItem)item).Execute();
        }
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern void ExecuteDirectly(Task task, Thread thread);
}
