using System.Diagnostics;
using Google.Protobuf;
using Netcd.Load.Connections;
using Netcd.Load.GrpcGo;
using Netcd.Proto.EtcdServer;

namespace Netcd.Load.Workloads;

/// <summary>
/// Measures how much the server's resident memory grows for <c>--conns</c> idle connections, each with one watch.
/// Garbage that the server has not collected counts too.
/// </summary>
internal sealed class IdleWatchLoad(LoadOptions options, UsageWindow usage)
{
    // The first connections also load code and fill pools.
    private const int WarmUpConnections = 50;

    private static readonly ByteString Key = ByteString.CopyFromUtf8("idle");

    private readonly LoadDialer _dialer = new(options);
    private readonly List<(GoConnection Connection, QueuedCall Stream)> _watches = [];

    public async Task<LoadResult> RunAsync()
    {
        var count = options.Positive("conns", 2000);
        var idle = TimeSpan.FromSeconds(options.Positive("idle-seconds", 2));
        try
        {
            await OpenAsync(WarmUpConnections);
            await Task.Delay(idle);
            usage.Begin();
            var result = await OpenAsync(count);
            await Task.Delay(idle);
            usage.End();
            await VerifyAsync();
            var kilobytes = (usage.After.RssBytes - usage.Before.RssBytes) / 1e3 / count;
            return result with { Figures = usage.IfKnown(new LoadFigure("RSS per connection KB", kilobytes)) };
        }
        finally
        {
            _watches.ForEach(watch => watch.Connection.Dispose());
        }
    }

    private static Task<WatchResponse> NextAsync(QueuedCall stream) =>
        stream.ReadAsync(WatchResponse.Parser).WaitAsync(GoConnection.AnswerLimit);

    private async Task<LoadResult> OpenAsync(int count)
    {
        var request = new WatchRequest { CreateRequest = new WatchCreateRequest { Key = Key, PrevKv = true } };
        var latencies = new long[count];
        var clock = Stopwatch.StartNew();
        for (var i = 0; i < count; i++)
        {
            var began = Stopwatch.GetTimestamp();
            var connection = await GoConnection.OpenAsync(_dialer);
            var stream = connection.OpenStream("Watch/Watch", request);
            _watches.Add((connection, stream));
            LoadException.ThrowUnless(
                await NextAsync(stream) is { Created: true, Canceled: false }, "the server refused a watch");
            latencies[i] = Stopwatch.GetTimestamp() - began;
        }

        return LoadResult.Of(latencies, clock.Elapsed);
    }

    private async Task VerifyAsync()
    {
        await _watches[0].Connection.CallAsync("KV/Put", new PutRequest { Key = Key }, PutResponse.Parser);
        foreach (var (_, stream) in _watches)
        {
            LoadException.ThrowUnless((await NextAsync(stream)).Events.Count == 1, "an idle watch missed its event");
        }
    }
}
