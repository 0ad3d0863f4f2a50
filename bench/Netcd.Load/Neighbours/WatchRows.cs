using Netcd.Proto.EtcdServer;
using static Netcd.Load.Neighbours.Requests;

namespace Netcd.Load.Neighbours;

/// <summary>Rows with many watchers, or with watchers that are behind.</summary>
internal static class WatchRows
{
    private const int Watchers = 100_000;

    // A proxy takes much longer to create a watcher, above all for a range that it does not watch yet.
    public const int ProxiedWatchers = 10_000;

    public static NeighbourRow[] All =>
    [
        .. new NeighbourRow("creates {0} watchers of keys and leaves", Watchers, scene => OfKeys(scene))
            .AndProxied(ProxiedWatchers),
        .. new NeighbourRow("creates {0} watchers of overlapping ranges and leaves", Watchers, scene => OfRanges(scene))
            .AndProxied(ProxiedWatchers),
        new("cancels {0} watchers of keys", Watchers, scene => OfKeys(scene).CancelAll()),
        new("cancels {0} watchers of overlapping ranges", Watchers, scene => OfRanges(scene).CancelAll()),
        .. new NeighbourRow("hits {0} watchers of one key with 5 puts", Watchers, scene =>
            Hit(scene, new WatchFlood(scene.Connect(), scene.Size, _ => Create(Key(scene.Size, Written)))))
            .AndProxied(ProxiedWatchers),
        new("hits {0} watchers of overlapping ranges with 5 puts", Watchers, scene => Hit(scene, OfRanges(scene))),
        new("asks {0} watchers for progress 100 times", Watchers, scene => OfKeys(scene).RequestProgress(100)),
        .. new NeighbourRow("reconnects {0} times with progress_notify", 20_000, Reconnect).AndProxied(1000),
        .. new NeighbourRow("starts 10 watchers {0} events in the past", 100_000, scene =>
            new WatchFlood(scene.Connect(), 10, _ => Create(Stored, "k0", scene.Revision)).Receive(10 * scene.Size))
        {
            Prepare = MakeHistory,
        }.AndProxied(),
        new("starts {0} watchers of keys in the past", 20_000, scene =>
            new WatchFlood(scene.Connect(), scene.Size, number => Create(Key(number), "", scene.Revision))
                .Receive(scene.Size))
        {
            Prepare = MakeHistory,
        },
        .. new NeighbourRow("stalls a watch stream during {0} puts of 10 kB", 10_000, scene =>
        {
            _ = new WatchFlood(scene.ConnectStalled(64 * 1024), 10, _ => Create(Written, "w0"));
            scene.ConnectToMember().CallMany("KV/Put", scene.Size, 16, number => Put(Key(number, Written), 10_000));
        }).AndProxied(),
    ];

    public static WatchRequest Create(string key, string end = "", long revision = 0) =>
        new() { CreateRequest = new() { Key = Bytes(key), RangeEnd = Bytes(end), StartRevision = revision } };

    public static WatchResponse Parse(RawCall call) => WatchResponse.Parser.ParseFrom(call.Last);

    private static WatchFlood OfKeys(Scene scene) => new(scene.Connect(), scene.Size, number => Create(Key(number)));

    // All ranges differ, and contain the key whose number is the size.
    private static WatchFlood OfRanges(Scene scene) => new(
        scene.Connect(), scene.Size, number => Create(Key(number, Written), Key(scene.Size + 1 + number, Written)));

    private static void Hit(Scene scene, WatchFlood watchers)
    {
        scene.ConnectToMember().CallMany("KV/Put", 5, 1, _ => Put(Key(scene.Size, Written), 16));
        watchers.Receive(5 * scene.Size);
    }

    private static void MakeHistory(Scene scene)
    {
        scene.Revision = Revision(scene.ConnectToMember()) + 1;
        Fill(scene.ConnectToMember(), scene.Size, 16);
    }

    private static void Reconnect(Scene scene)
    {
        var request = Create(Stored);
        request.CreateRequest.ProgressNotify = true;
        Parallel.For(0, scene.Size, new ParallelOptions { MaxDegreeOfParallelism = 4 }, number =>
        {
            using var connection = scene.Connect();
            _ = new WatchFlood(connection, 1, _ => request);
        });
    }
}
