using Netcd.Proto.Mvcc;

namespace Netcd.Load.Kubernetes;

/// <summary>The acknowledged history of one object, and of the objects that replace it.</summary>
internal sealed class ImitatedObject
{
    private readonly List<(long Revision, KeyValue? State)> _history = [];
    private Task _lastTurn = Task.CompletedTask;

    public KeyValue? Current => At(long.MaxValue);

    /// <summary>Returns the object as of a revision, or null if it did not exist then.</summary>
    public KeyValue? At(long revision) => _history.FindLast(change => change.Revision <= revision).State;

    public void Record(long revision, KeyValue? state, long compactedRevision)
    {
        _history.Add((revision, state));
        while (_history.Count > 1 && _history[1].Revision <= compactedRevision)
        {
            _history.RemoveAt(0);
        }
    }

    /// <summary>Runs an action after the earlier ones on this object, so that only one answer is correct.</summary>
    public Task InTurnAsync(Func<Task> act) => _lastTurn = AfterAsync(_lastTurn, act);

    /// <summary>Waits for the actions that have been started so far.</summary>
    public Task SettleAsync() => _lastTurn;

    private static async Task AfterAsync(Task earlier, Func<Task> act)
    {
        await earlier;
        await act();
    }
}
