using System.Collections.Concurrent;
using Netcd.Scheduling;

namespace Netcd.TestKit;

/// <summary>Runs everything on real threads, and records the blocking work. So a test need not measure its time.</summary>
public sealed class RecordingRuntime : IRuntime
{
    /// <summary>The name of the lane, for each piece of work or job that was queued.</summary>
    public ConcurrentQueue<string> Queued { get; } = new();

    /// <summary>What each step of a job has returned.</summary>
    public ConcurrentQueue<(ILoop Job, NextStep Next)> Steps { get; } = new();

    public ILoopDriver NewLoop(string name, ILoop loop, Action<Exception> failed, int stackBytes = 0) =>
        ThreadRuntime.Shared.NewLoop(name, loop, failed, stackBytes);

    public IWorkLane NewLane(string name, int runningMax, int waitingMax) =>
        new Lane(this, name, ThreadRuntime.Shared.NewLane(name, runningMax, waitingMax));

    public bool TriesShortcut() => true;

    private sealed class Lane(RecordingRuntime owner, string name, IWorkLane lane) : IWorkLane
    {
        public bool TryRun(Action work)
        {
            owner.Queued.Enqueue(name);
            return lane.TryRun(work);
        }

        public bool TryRun(ILoop job)
        {
            owner.Queued.Enqueue(name);
            return lane.TryRun(new RecordedJob(owner, job));
        }
    }

    private sealed class RecordedJob(RecordingRuntime owner, ILoop job) : ILoop
    {
        public NextStep Step()
        {
            var next = job.Step();
            owner.Steps.Enqueue((job, next));
            return next;
        }
    }
}
