using Netcd.Base;
using Netcd.Scheduling;

namespace Netcd.Server.Loops.Shared;

/// <summary>A loop that runs posted actions in order, one in each step.</summary>
internal sealed class ChoreLoop : ILoop
{
    private readonly LoopInbox<Action> _inbox = new();
    private readonly NextStep _beforeChore;

    // Repeated chores that are in the queue. Guarded by itself.
    private readonly HashSet<Action> _repeated = [];

    // The rest of the present chore, which comes before those that were posted.
    private Action? _rest;
    private List<Action> _chores = [];
    private int _next;

    internal ChoreLoop(string name, IRuntime runtime, Action<Exception> failed, bool waitsForDisk)
    {
        _beforeChore = waitsForDisk ? NextStep.Disk : NextStep.Again;
        _inbox.Owner = runtime.NewLoop(name, this, failed);
    }

    internal string State => _inbox.State;

    internal void Start() => _inbox.Owner.Start();

    /// <summary>Refuses further chores. The loop ends after those that it has.</summary>
    internal void Close() => _inbox.Close();

    internal void Join() => _inbox.Owner.Join();

    internal void Post(Action chore) => _inbox.Post(chore);

    /// <summary>
    /// Posts a repeated chore, unless it is already in the queue, so that the queue stays short while the disk hangs.
    /// </summary>
    /// <param name="chore">
    /// Does everything that is due when it runs. The same method of the same object is the same chore.
    /// </param>
    internal void PostOnce(Action chore)
    {
        lock (_repeated)
        {
            if (!_repeated.Add(chore))
            {
                return;
            }
        }

        _inbox.Post(chore);
    }

    /// <summary>Lets the running chore go on in the next step. No other chore comes between.</summary>
    internal void Continue(Action rest)
    {
        CheckOwner();
        Invariant.Check(_rest is null, $"a chore continues twice");
        _rest = rest;
    }

    /// <summary>Asserts that the caller is a chore of this loop.</summary>
    internal void CheckOwner() => Invariant.Check(_inbox.Owner.IsCurrent, $"a chore runs outside its loop");

    public NextStep Step()
    {
        if (_rest is { } rest)
        {
            _rest = null;
            rest();
        }
        else if (_next < _chores.Count)
        {
            Run(_chores[_next++]);
        }

        if (_rest is not null || _next < _chores.Count)
        {
            return _beforeChore;
        }

        _chores.Clear();
        _next = 0;
        return _inbox.TryTakeAll(ref _chores, out var rested) ? _beforeChore : rested;
    }

    private void Run(Action chore)
    {
        // Remove it first: a chore that is posted from now on may concern something that this run does not see.
        lock (_repeated)
        {
            _repeated.Remove(chore);
        }

        chore();
    }
}
