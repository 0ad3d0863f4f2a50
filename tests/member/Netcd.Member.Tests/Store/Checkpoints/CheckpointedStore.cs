using Netcd.Base;
using Netcd.Store.Checkpoints;
using Netcd.Store.Leases;
using Netcd.Store.Mvcc;
using Netcd.Store.Schema;
using Netcd.Store.Storage;
using Netcd.TestKit;
using Netcd.TestKit.Disk;

namespace Netcd.Store.Tests.Checkpoints;

/// <summary>A store with leases and checkpoints, whose background work runs only when the test lets it.</summary>
internal sealed class CheckpointedStore : ICheckpointLog, IDisposable
{
    private readonly SimScheduler _scheduler = new(new Prng(1));
    private Lessor? _lessor;

    public CheckpointedStore(SimDisk disk, long thresholdBytes = 0, ulong member = 1, ulong seed = 1, long quotaBytes = -1)
    {
        var process = new SimProcess(_scheduler, "store");
        var checkpoints = new CheckpointOptions
        {
            Disk = disk,
            Directory = TestStore.DirectoryPath,
            ClusterId = 7,
            MemberId = new MemberId(member),
            DatabaseBytesMin = thresholdBytes,
            Seed = seed,
            Log = this,
        };
        Disk = disk;
        Opened = TestStore.Open(
            disk,
            new BackendOptions { Runtime = process, QuotaBytes = quotaBytes, CommitInterval = TimeSpan.FromMilliseconds(100) },
            new StoreOptions { Checkpoints = checkpoints, CompactionSliceRecords = 20 },
            backend =>
            {
                var leases = new LeaseBucket(backend);
                _lessor = new Lessor(leases, new LessorOptions(), process.Time);
                leases.RestoreInto(_lessor);
                return _lessor;
            });
        disk.SyncDirectory("/");
        Worker = new StoreWorker(Opened.Store, process.Time, failure => Fatal = failure);
        Worker.Start();
    }

    public SimDisk Disk { get; }

    public TestStore Opened { get; }

    public StoreWorker Worker { get; }

    public Lessor Lessor => _lessor!; // Created while opening.

    public Exception? Fatal { get; private set; }

    public List<string> Lines { get; } = [];

    public bool IsLoaded => Lines is ["loaded", ..];

    public IEnumerable<string> Files => Disk.List(TestStore.DirectoryPath)
        .Where(name => name.EndsWith(".checkpoint", StringComparison.Ordinal)).Select(name => $"{TestStore.DirectoryPath}/{name}");

    public void Run(TimeSpan time) => _scheduler.RunUntil(static () => false, time);

    public void RunUntil(string line)
    {
        var before = Lines.Count;
        Assert.True(_scheduler.RunUntil(() => Lines.Skip(before).Contains(line), TimeSpan.FromMinutes(5)), $"{Fatal}");
    }

    /// <summary>Everything that clients can find out, at each revision that can be read.</summary>
    public List<string> Describe()
    {
        var (store, index) = (Opened.Store, Opened.Store.State.Index);
        List<string> facts = [$"{store.CurrentRevision} {store.CompactRevision} {store.KeyCount}"];
        var oldest = Math.Max(1, store.CompactRevision);
        for (var revision = store.CurrentRevision; revision >= oldest; revision -= 1 + ((revision - oldest) / 4))
        {
            facts.Add($"{revision}: {index.Count([], [0], revision)} keys");
            using var cursor = index.OpenCursor([], [0], revision);
            while (cursor.MoveNext())
            {
                facts.Add($"{TestStore.Text(cursor.Key)} {cursor.Current} {Lessor.GetLease(cursor.Key)}");
            }
        }

        facts.AddRange(Enumerable.Range(1, 3).Select(id => new LeaseId(id)).Where(Lessor.Contains).Select(id => $"{id}: {Lessor.Keys(id).Count}"));
        return facts;
    }

    public void Dispose()
    {
        Worker.Dispose();
        Opened.Dispose();
    }

    void ICheckpointLog.Loaded(string path, long revision, long laterRecords) => Lines.Add("loaded");

    void ICheckpointLog.NotLoaded(string reason) => Lines.Add(reason);

    void ICheckpointLog.Written(string path, long revision, long bytes, TimeSpan took) => Lines.Add("written");

    void ICheckpointLog.NotWritten(Exception problem) => Lines.Add("not written");

    void ICheckpointLog.CheckPostponed(TimeSpan wait, IOException? failure) => Lines.Add("postponed");

    void ICheckpointLog.Checked(long bytes, bool hasComparedKeys, TimeSpan took) => Lines.Add(hasComparedKeys ? "checked" : "pages checked");
}
