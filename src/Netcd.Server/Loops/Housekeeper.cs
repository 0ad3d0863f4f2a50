namespace Netcd.Server.Loops;

/// <summary>
/// Runs background work that may block on the disk: preparing log segments, saving snapshots, purging. One thread does
/// the work in the order in which it was posted.
/// </summary>
internal sealed class Housekeeper
{
    private readonly LoopInbox<Action> _inbox = new();

    // Repeated work that is in the queue. Guarded by itself.
    private readonly HashSet<Action> _repeated = [];
    private List<Action> _work = [];

    internal (bool IsIdle, long Posts) Activity => _inbox.Activity;

    internal string State => _inbox.State;

    internal void Post(Action work) => _inbox.Post(work);

    /// <summary>
    /// Posts repeated work, unless it is already in the queue, so that the queue stays short while the disk hangs.
    /// </summary>
    /// <param name="work">
    /// Does everything that is due when it runs. The same method of the same object is the same work.
    /// </param>
    internal void PostOnce(Action work)
    {
        lock (_repeated)
        {
            if (!_repeated.Add(work))
            {
                return;
            }
        }

        _inbox.Post(work);
    }

    internal void Run()
    {
        while (_inbox.TakeAll(ref _work))
        {
            Work();
        }
    }

    internal void Close() => _inbox.Close();

    private void Work()
    {
        foreach (var work in _work)
        {
            // Remove it before it runs: work that is posted from now on may concern something that this run does not
            // see.
            lock (_repeated)
            {
                _repeated.Remove(work);
            }

            work();
        }

        _work.Clear();
    }
}
