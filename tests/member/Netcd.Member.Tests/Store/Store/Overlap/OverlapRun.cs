using System.Runtime.ExceptionServices;
using Netcd.Base;
using Netcd.Disk;
using Netcd.Store.Mvcc;
using Netcd.Store.Storage;
using Netcd.Store.Watch;
using Netcd.TestKit;

namespace Netcd.Store.Tests;

/// <summary>
/// One seed of <see cref="StoreOverlapTests"/>. The calling thread writes and installs snapshots. Others read, watch,
/// hash, defragment and take images, beside the store's own threads. The seed fixes the keys, the settings and the
/// writes, but not how the threads interleave.
/// </summary>
internal sealed class OverlapRun : IDisposable
{
    private const int Entries = 600;

    private readonly TemporaryDirectory _directory = new();
    private readonly List<Thread> _threads = [];
    private readonly Prng _random;
    private readonly HistoryModel _model;
    private readonly CommitCopyingDisk _disk;
    private readonly MvccStore _store;
    private readonly WatchHub _hub;
    private readonly StoreWorker _worker;
    private readonly WatchCheck[] _streams;
    private volatile int _entry;
    private volatile bool _isDone;
    private Exception? _failure;

    // The backend that the writer has begun to replace last.
    private volatile Backend? _replaced;

    public OverlapRun(int seed)
    {
        _random = new Prng((ulong)seed);
        _model = new HistoryModel(ModelWriter.MakeKeys(_random));
        Files = new FileCheck(_model, _directory.Path);
        _disk = new CommitCopyingDisk(RealDisk.Instance, Database, Files.Run);
        var options = new BackendOptions
        {
            CommitInterval = TimeSpan.FromHours(1),
            DirtyBytesMax = Pick(20_000, 4 << 20),
            DirtyBytesLimit = Pick(100_000, 64 << 20),
            PinnedCommitsMax = Pick(0, 1),
            CopiedOutBytesMax = Pick(10_000, 256 << 20),
        };
        _store = MvccStore.Open(Backend.Open(_disk, Database, options, Fail), lessor: null, new StoreOptions
        {
            CompactionSliceRecords = Pick(1, 2, 7, 1000),
            CompactionSlicePause = TimeSpan.Zero,
            CompactionHashEnabled = _random.Percent(50),
        });
        var watchOptions = new WatchHubOptions
        {
            RecentBytesMax = Pick(1000, 600_000, 32 << 20),
            FragmentLimitBytes = Pick(3000, 2 << 20),
        };
        _hub = new WatchHub(_store, watchOptions, TimeProvider.System);
        _store.Watchers = _hub;
        _hub.NotifyUpTo(1);
        _streams = [new(_model, _hub, Fork(), fullPercent: 0), new(_model, _hub, Fork(), fullPercent: 20)];
        _worker = new StoreWorker(_store, TimeProvider.System, Fail) { Compacted = CheckCompactionHash };
    }

    public FileCheck Files { get; }

    private string Database => _directory.File("db");

    public void Run()
    {
        DisturbWalks();
        _hub.Start(Fail);
        _worker.Start();
        Repeat(entriesApartMax: 4, random => new RangeCheck(_model, _store, random).Range());
        Repeat(entriesApartMax: 8, random => new RangeCheck(_model, _store, random).Range());
        Repeat(entriesApartMax: 30, random => new RangeCheck(_model, _store, random).Walks());
        Repeat(entriesApartMax: 100, random => new RangeCheck(_model, _store, random).Hash());
        Repeat(entriesApartMax: 6, ServeWatchers);
        Repeat(entriesApartMax: 150, _ => Defragment());
        Repeat(entriesApartMax: 300, random => Files.Run(ReadImage(pauseMilliseconds: random.Next(30))));
        try
        {
            Write();
            StopThreads();
            AwaitRest();
        }
        catch (Exception failure)
        {
            Fail(failure);
        }

        if (Volatile.Read(ref _failure) is { } first)
        {
            ExceptionDispatchInfo.Throw(first);
        }
    }

    public void Dispose()
    {
        StopThreads();
        _worker.Dispose();
        _hub.Dispose();
        _store.Backend.Abandon();
        _directory.Dispose();
    }

    private void Write()
    {
        var writer = new ModelWriter(_model, _store, Fork());
        for (; _entry < Entries && Volatile.Read(ref _failure) is null; _entry++)
        {
            var compacts = writer.ApplyEntry();
            _hub.NotifyHere(_store.CurrentRevision);
            if (compacts)
            {
                _worker.Wake();
            }

            if (_random.Percent(compacts ? 50 : 6))
            {
                _worker.RequestCommit();
            }

            if (_random.Percent(40))
            {
                Thread.Sleep(1);
            }

            if (_random.Percent(compacts ? 50 : 1))
            {
                _store.Backend.Commit();
            }

            if (_random.Next(compacts ? 8 : 400) == 0)
            {
                InstallSnapshot();
            }
        }
    }

    // The steps of a member, with an image of the store itself as the snapshot.
    private void InstallSnapshot()
    {
        var received = _directory.File("received");
        File.WriteAllBytes(received, ReadImage(pauseMilliseconds: 0));
        var old = _replaced = _store.Backend;
        old.Retire();
        Assert.False(_disk.FileExists(Database + ".tmp.0"), "the retired backend still defragments");
        _disk.Rename(received, Database);
        _store.Replace(Backend.Open(_disk, Database, old.Options, Fail));
        DisturbWalks();
        _hub.Reset(_store.CurrentRevision);
        _worker.Wake();
        old.Dispose();
    }

    // A step from one leaf to the next takes 100 ns, so the tree would hardly ever change just then. Walks therefore
    // pause at some steps, and search for their position at others.
    private void DisturbWalks()
    {
        var random = Fork();
        _store.State.Index.BetweenLeaves = () =>
        {
            int choice;
            lock (random)
            {
                choice = random.Next(200);
            }

            if (choice == 0)
            {
                Thread.Sleep(1);
            }

            return choice >= 180;
        };
    }

    private void AwaitRest()
    {
        var deadline = Environment.TickCount64 + 60_000;
        while ((_store.IsCompacting || !_streams.All(stream => stream.HasAll)) && Volatile.Read(ref _failure) is null)
        {
            Assert.True(Environment.TickCount64 < deadline, "a compaction does not end, or events are missing");
            Array.ForEach(_streams, stream => stream.MakeRoom());
            Thread.Sleep(1);
        }

        _store.Backend.Commit();
    }

    private void ServeWatchers(Prng random)
    {
        var stream = _streams[random.Next(_streams.Length)];
        stream.MakeRoom();
        if (random.Percent(15))
        {
            stream.ChangeWatchers(random, _store.CurrentRevision);
        }
    }

    private void Defragment()
    {
        var backend = _store.Backend;
        try
        {
            backend.Defragment();
        }
        catch (ObjectDisposedException stopped) when (backend == _replaced || backend != _store.Backend)
        {
            Assert.Contains("replaced with a snapshot", stopped.Message, StringComparison.Ordinal);
        }
    }

    private byte[] ReadImage(int pauseMilliseconds)
    {
        using var image = _store.OpenImage(mayEnd: false);
        var bytes = new byte[image.LengthBytes];
        var half = image.Read(0, bytes.AsSpan(0, bytes.Length / 2));
        Thread.Sleep(pauseMilliseconds);
        Assert.Equal(bytes.Length - half, image.Read(half, bytes.AsSpan(half)));
        return bytes;
    }

    private void CheckCompactionHash(CompactionReport report)
    {
        if (report.Hash is { } hash && _model.Range(0, _model.KeyCount, hash.Revision).Count > 0)
        {
            Assert.Equal(_model.Hash(hash.Revision, hash.CompactRevision), hash.Hash);
        }
    }

    // Steps follow the entries, not the clock, so a run does no more work on a busy machine.
    private void Repeat(int entriesApartMax, Action<Prng> step)
    {
        var random = Fork();
        var thread = new Thread(() =>
        {
            try
            {
                for (var next = random.Next(entriesApartMax); !_isDone; Thread.Sleep(1))
                {
                    if (_entry >= next)
                    {
                        next = _entry + 1 + random.Next(entriesApartMax);
                        step(random);
                    }
                }
            }
            catch (Exception failure)
            {
                Fail(failure);
            }
        })
        { IsBackground = true };
        _threads.Add(thread);
        thread.Start();
    }

    // A hash may wait for a compaction, which never ends once the store's worker has failed.
    private void StopThreads()
    {
        _isDone = true;
        foreach (var thread in _threads)
        {
            while (!thread.Join(100) && Volatile.Read(ref _failure) is null)
            {
            }

            thread.Join(TimeSpan.FromSeconds(5));
        }
    }

    private void Fail(Exception failure) => Interlocked.CompareExchange(ref _failure, failure, null);

    private Prng Fork() => new(_random.NextUInt64());

    private int Pick(params ReadOnlySpan<int> choices) => choices[_random.Next(choices.Length)];
}
