namespace Netcd.Scheduling.Tests;

public sealed class FairLaneTests : IRuntime, IWorkLane
{
    private readonly Queue<Action> _started = new();
    private readonly List<string> _done = [];

    [Fact]
    public void A_clients_work_waits_for_one_item_of_each_other_client()
    {
        var lane = new FairLane(this, "test", runningMax: 1, waitingMax: 10_000);
        Add(lane, "greedy", 1000);
        Add(lane, "other", 2);

        RunAll();

        Assert.Equal(["greedy", "other", "greedy", "other", "greedy"], _done.Take(5));
        Assert.Equal(1002, _done.Count);
    }

    [Fact]
    public void One_client_does_not_get_all_threads()
    {
        var lane = new FairLane(this, "test", runningMax: 8, waitingMax: 10_000);
        Add(lane, "greedy", 100);
        Assert.Equal(6, _started.Count);

        Add(lane, "other", 100);
        Assert.Equal(8, _started.Count);
    }

    [Fact]
    public void A_queue_that_one_client_has_filled_admits_others_up_to_twice_its_length()
    {
        var lane = new FairLane(this, "test", runningMax: 1, waitingMax: 10);

        Assert.Equal(11, Add(lane, "greedy", 100));
        Assert.Equal([4, 4, 2, 0], "abcd".Select(name => Add(lane, $"{name}", 100)));
        RunAll();
        Assert.Equal(11, Add(lane, "greedy", 100));
    }

    [Fact]
    public void Random_work_all_runs_and_no_thread_stays_free_that_a_client_may_use()
    {
        for (var seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            var threads = random.Next(1, 9);
            var lane = new FairLane(this, "test", threads, waitingMax: 10_000);
            string[] clients = ["a", "b", "c"];
            var open = new int[clients.Length];
            for (var i = 0; i < 200; i++)
            {
                if (random.Next(2) == 0 && _started.TryDequeue(out var work))
                {
                    work();
                    open[Array.IndexOf(clients, _done[^1])]--;
                }
                else
                {
                    var client = random.Next(clients.Length);
                    open[client] += Add(lane, clients[client], 1);
                }

                var usable = open.Sum(items => Math.Min(items, Math.Max(1, threads * 3 / 4)));
                Assert.Equal(Math.Min(threads, usable), _started.Count);
            }

            RunAll();
        }
    }

    ILoopDriver IRuntime.NewLoop(string name, ILoop loop, Action<Exception> failed, int stackBytes) =>
        throw new NotSupportedException();

    IWorkLane IRuntime.NewLane(string name, int runningMax, int waitingMax) => this;

    bool IRuntime.TriesShortcut() => true;

    bool IWorkLane.TryRun(ILoop job) => throw new NotSupportedException();

    bool IWorkLane.TryRun(Action work)
    {
        _started.Enqueue(work);
        return true;
    }

    private int Add(FairLane lane, string client, int items) =>
        Enumerable.Range(0, items).Count(_ => lane.TryRun(client, () => _done.Add(client)));

    private void RunAll()
    {
        while (_started.TryDequeue(out var work))
        {
            work();
        }
    }
}
