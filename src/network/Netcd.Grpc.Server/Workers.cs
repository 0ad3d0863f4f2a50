using System.Runtime.CompilerServices;
using Netcd.Base;
using Netcd.Scheduling;

namespace Netcd.Grpc.Server;

/// <summary>
/// Threads for work whose length a client decides. The threads of sockets and of the framework's pool must stay free
/// for renewals, probes and Raft. A connection or a web request queues one piece of work at a time, so they take turns.
/// Asynchronous code continues on one of the threads after it has awaited this object.
/// </summary>
public sealed class Workers : INotifyCompletion
{
    [ThreadStatic]
    private static Workers? _current;

    private readonly IWorkLane _lane;

    // More than there are processors, so that a few long steps do not hold up the rest.
    private Workers(string name) => _lane = ThreadRuntime.Shared.NewLane(
        name, Math.Max(4, 2 * Environment.ProcessorCount), WorkLanes.BoundedByCallers);

    /// <summary>For long JSON bodies and pages.</summary>
    public static Workers Web { get; } = new("web requests");

    /// <summary>For HTTP/2 connections that have much to do.</summary>
    public static Workers Connections { get; } = new("busy connections");

    /// <summary>For the ends of connections. A client that leaves may end thousands at once.</summary>
    public static Workers Endings { get; } = new("ends of connections");

    /// <summary>Awaiting this stays on the thread.</summary>
    public static Workers None { get; } = new("none");

    /// <summary>Whether the caller runs on one of these threads.</summary>
    public bool IsCurrent => _current == this;

    public bool IsCompleted => IsCurrent || this == None;

    public Workers GetAwaiter() => this;

    public void GetResult()
    {
        // Arriving on the thread is the result.
    }

    public void OnCompleted(Action continuation) => Run(continuation);

    /// <summary>Runs work on a thread of another lane, which counts as one of these meanwhile.</summary>
    public void RunHere(Action work)
    {
        var before = _current;
        _current = this;
        work();
        _current = before;
    }

    /// <summary>Queues work, which must not throw.</summary>
    public void Run(Action work)
    {
        var isQueued = _lane.TryRun(() => RunHere(work));
        Invariant.Check(isQueued, $"a lane without a limit is full");
    }
}
