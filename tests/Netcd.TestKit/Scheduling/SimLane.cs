using System.Runtime.ExceptionServices;
using Netcd.Scheduling;

namespace Netcd.TestKit;

/// <summary>A lane whose work runs as events. An exception ends the simulation, as it would end a process.</summary>
internal sealed class SimLane(SimProcess process, string name, int runningMax, int waitingMax) : IWorkLane
{
    private readonly Queue<ILoop> _waiting = new();
    private int _running;

    public bool TryRun(Action work) => TryRun(new OneStep(work));

    public bool TryRun(ILoop job)
    {
        if (_running < runningMax)
        {
            _running++;
            Start(job);
            return true;
        }

        if (_waiting.Count >= waitingMax)
        {
            return false;
        }

        _waiting.Enqueue(job);
        return true;
    }

    private void Start(ILoop job) => new SimLoop(process, name, job, ExceptionDispatchInfo.Throw, Ended).Start();

    private void Ended()
    {
        if (_waiting.TryDequeue(out var next))
        {
            Start(next);
        }
        else
        {
            _running--;
        }
    }

    private sealed class OneStep(Action work) : ILoop
    {
        public NextStep Step()
        {
            work();
            return NextStep.Ended;
        }
    }
}
