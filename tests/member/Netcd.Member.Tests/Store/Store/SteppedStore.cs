using Netcd.Base;
using Netcd.Store.Mvcc;
using Netcd.Store.Storage;
using Netcd.TestKit;
using Netcd.TestKit.Disk;

namespace Netcd.Store.Tests;

/// <summary>A store whose loop and jobs take a step only when the test runs the scheduler.</summary>
internal sealed class SteppedStore : IDisposable
{
    public static readonly BackendOptions RareCommits = new() { CommitInterval = TimeSpan.FromHours(1) };

    public SteppedStore(BackendOptions? options = null, StoreOptions? storeOptions = null)
    {
        var process = new SimProcess(Scheduler, "store");
        Opened = TestStore.Open(Disk, (options ?? RareCommits) with { Runtime = process }, storeOptions);
        Worker = new StoreWorker(Opened.Store, process.Time, failure => Assert.Fail($"{failure}"));
        Worker.Start();
    }

    public SimScheduler Scheduler { get; } = new(new Prng(1));

    public SimDisk Disk { get; } = new();

    public TestStore Opened { get; }

    public StoreWorker Worker { get; }

    public Backend Backend => Opened.Backend;

    public void Dispose()
    {
        Worker.Dispose();
        Opened.Dispose();
    }

    /// <summary>Runs up to so many steps; false if there were fewer.</summary>
    public bool Step(int count = 1) =>
        Enumerable.Range(0, count).All(_ => Scheduler.RunNext(Scheduler.Now + TimeSpan.FromSeconds(1)));

    public void PutAndCompact(int revisions)
    {
        for (var i = 0; i < revisions; i++)
        {
            Opened.Put("a", "1");
        }

        Opened.Compact(Opened.Store.CurrentRevision);
        Worker.Wake();
    }

    public void FinishCompaction() =>
        Assert.True(Scheduler.RunUntil(() => !Opened.Store.IsCompacting, TimeSpan.FromMinutes(1)));
}
