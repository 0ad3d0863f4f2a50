using Google.Protobuf;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Calls;
using Netcd.Proxy.Tests.Support;
using Netcd.Proxy.Watch;
using Netcd.TestKit;

namespace Netcd.Proxy.Tests.Watch;

/// <summary>A client's side of a Watch call at the proxy.</summary>
internal sealed class ClientStream
{
    private readonly ProxyWatchCall _call;
    private readonly List<(string Key, long Start)> _watchers = [];

    public ClientStream(ProxyWatchMethod method, int requestsMax, ForwardedCaller caller)
    {
        var output = Output.Call();
        Turns = method.TurnsOf(output);
        _call = new ProxyWatchCall(method, output, caller, new CancellationTokenSource()) { RequestsMax = requestsMax };
    }

    public WatchTurns Turns { get; }

    public RecordedOutput Output { get; } = new();

    public List<WatchResponse> Seen => Output.Taken;

    public Task CreateAsync(string key, long start = 0)
    {
        _watchers.Add((key, start));
        var request = new WatchCreateRequest { Key = ByteString.CopyFromUtf8(key), StartRevision = start };
        _call.OnMessage(new WatchRequest { CreateRequest = request }.ToByteArray());
        return Eventually.MatchesAsync(() => Seen.Count(static answer => answer.Created), seen => seen == _watchers.Count);
    }

    public long ProgressChecks => _call.ProgressChecks;

    /// <summary>Sends a create request without waiting for its answer.</summary>
    public void Create(string key, long id = 0, long start = 0, string end = "") => Send(new WatchRequest
    {
        CreateRequest = new WatchCreateRequest
        {
            Key = ByteString.CopyFromUtf8(key), RangeEnd = ByteString.CopyFromUtf8(end), WatchId = id, StartRevision = start,
        },
    }.ToByteArray());

    public void Send(byte[] message) => _call.OnMessage(message);

    public Task SeesAsync(int responses) => Eventually.MatchesAsync(() => Seen.Count, seen => seen >= responses);

    public void Cancel(int id) =>
        _call.OnMessage(new WatchRequest { CancelRequest = new WatchCancelRequest { WatchId = id } }.ToByteArray());

    public void RequestProgress() =>
        _call.OnMessage(new WatchRequest { ProgressRequest = new WatchProgressRequest() }.ToByteArray());

    public void MakeRoom(int messages)
    {
        Output.Room = messages;
        _call.OnWritable();
    }

    public void HalfClose() => _call.OnHalfClose();

    public void Close() => _call.OnClosed(StreamCloseReason.Canceled);

    public List<long> Revisions(long id) =>
        [.. Seen.Where(one => one.WatchId == id).SelectMany(static one => one.Events).Select(static one => one.Kv.ModRevision)];

    public void Check(List<(string Key, long Revision)> written)
    {
        foreach (var (id, (key, start)) in _watchers.Index())
        {
            var answers = Seen.SkipWhile(one => one.WatchId != id).Where(one => one.WatchId == id || one.WatchId == -1).ToList();
            var from = start > 0 ? start : answers[0].Header.Revision + 1;
            var told = from - 1;
            foreach (var answer in answers.Skip(1))
            {
                Assert.False(answer.Canceled);
                Assert.True(answer.Events.Count > 0 || answer.Header.Revision >= told, "progress goes backwards");
                Assert.All(answer.Events, change => Assert.True(change.Kv.ModRevision > told, "progress was early"));
                told = answer.Events.Count > 0 ? answer.Events[^1].Kv.ModRevision : answer.Header.Revision;
            }

            Assert.Equal(written.Where(one => one.Key == key && one.Revision >= from).Select(static one => one.Revision), Revisions(id));
        }
    }
}
