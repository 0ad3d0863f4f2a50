using Netcd.Base;

namespace Netcd.Scheduling;

/// <summary>
/// A lane whose clients take turns, so that the work of one does not wait behind all the work of another. No client
/// gets every thread, and one that has filled the queue does not keep others out. Thread safe.
/// </summary>
public sealed class FairLane
{
    // A client with fewer items is admitted even to a full queue.
    private const int ItemsAlwaysAdmitted = 4;

    private readonly IWorkLane _threads;
    private readonly int _runningMax;
    private readonly int _waitingMax;
    private readonly int _share;

    // The clients with work. Also the lock that guards all fields.
    private readonly Dictionary<object, Client> _clients = new(ReferenceEqualityComparer.Instance);

    // Those whose next item only lacks a thread.
    private readonly Queue<Client> _turns = new();
    private int _running;
    private int _waiting;

    /// <inheritdoc cref="IRuntime.NewLane"/>
    public FairLane(IRuntime runtime, string name, int runningMax, int waitingMax)
    {
        _threads = runtime.NewLane(name, runningMax, WorkLanes.BoundedByCallers);
        (_runningMax, _waitingMax) = (runningMax, waitingMax);
        _share = Math.Max(1, runningMax * 3 / 4);
    }

    /// <summary>Queues work, which must not throw. Returns false if the queue is full.</summary>
    /// <param name="sender">Stands for the client, usually its connection.</param>
    /// <param name="work">The work.</param>
    public bool TryRun(object sender, Action work)
    {
        (Client, Action)? next;
        lock (_clients)
        {
            if (!_clients.TryGetValue(sender, out var client))
            {
                client = new Client(sender);
            }

            // Many clients together are limited too.
            var waitingMax = client.Items.Count < ItemsAlwaysAdmitted ? 2L * _waitingMax : _waitingMax;
            if (_waiting >= waitingMax)
            {
                return false;
            }

            _clients[sender] = client;
            client.Items.Enqueue(work);
            _waiting++;
            next = TakeNext(client);
        }

        Start(next);
        return true;
    }

    // Called after a client has got an item or finished one, so at most one more item can start.
    private (Client, Action)? TakeNext(Client changed)
    {
        Offer(changed);
        if (_running == _runningMax || !_turns.TryDequeue(out var client))
        {
            return null;
        }

        var work = client.Items.Dequeue();
        client.HasTurn = false;
        client.Running++;
        _running++;
        _waiting--;
        Offer(client);
        return (client, work);
    }

    private void Offer(Client client)
    {
        if (!client.HasTurn && client.Items.Count > 0 && client.Running < _share)
        {
            client.HasTurn = true;
            _turns.Enqueue(client);
        }
    }

    private void Start((Client, Action)? next)
    {
        if (next is var (client, work))
        {
            Invariant.Check(_threads.TryRun(() => Run(client, work)), $"a lane without a limit is full");
        }
    }

    private void Run(Client client, Action work)
    {
        work();
        (Client, Action)? next;
        lock (_clients)
        {
            _running--;
            if (--client.Running == 0 && client.Items.Count == 0)
            {
                _clients.Remove(client.Sender);
            }

            next = TakeNext(client);
        }

        Start(next);
    }

    private sealed class Client(object sender)
    {
        public object Sender => sender;

        public Queue<Action> Items { get; } = new();

        public int Running { get; set; }

        public bool HasTurn { get; set; }
    }
}
