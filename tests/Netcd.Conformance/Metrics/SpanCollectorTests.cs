using System.Net;
using System.Text;
using Netcd.Conformance.Infrastructure;
using Netcd.Grpc;
using Netcd.Grpc.Server;
using Netcd.TestKit;

namespace Netcd.Conformance.Metrics;

public sealed class SpanCollectorTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task The_published_server_sends_spans_to_a_collector()
    {
        using var directory = new TemporaryDirectory();
        var collector = new Collector();
        await using var host = new GrpcHost(new GrpcHostOptions
        {
            Listeners = [new ListenerOptions { EndPoint = new IPEndPoint(IPAddress.Loopback, 0) }],
            Methods = new MethodTable(
                [new Method("opentelemetry.proto.collector.trace.v1.TraceService", "Export", collector)]),
        });
        await host.StartAsync();
        var (url, peer) = ($"http://127.0.0.1:{FreePorts.Take()}", $"http://127.0.0.1:{FreePorts.Take()}");

        // Nothing listens at the proxy's port.
        await using var server = EtcdServer.LaunchUnder(
            ["env", $"HTTP_PROXY=127.0.0.1:{FreePorts.Take()}", "OTEL_RESOURCE_ATTRIBUTES=zone=shown-zone"],
            ServerKind.Netcd, url, $"--data-dir={directory.File("data")}", $"--listen-client-urls={url}",
            $"--advertise-client-urls={url}", $"--listen-peer-urls={peer}", "--enable-distributed-tracing",
            $"--distributed-tracing-address={host.EndPoints[0]}", "--distributed-tracing-sampling-rate=1000000",
            "--distributed-tracing-service-name=shown-service", "--distributed-tracing-instance-id=shown-instance");
        await server.WaitReadyAsync();
        using var client = new V3Client(server.ClientUrl);
        await client.PutAsync("k", "v");
        var spans = await collector.First.WaitAsync(Patience);
        Assert.Contains("etcdserverpb.KV/Put", spans, StringComparison.Ordinal);
        Assert.Contains("shown-service", spans, StringComparison.Ordinal);
        Assert.Contains("shown-instance", spans, StringComparison.Ordinal);
        Assert.Contains("shown-zone", spans, StringComparison.Ordinal);
    }

    private sealed class Collector : IUnaryHandler
    {
        private readonly TaskCompletionSource<string> _first = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>The bytes of the first export, one character per byte.</summary>
        public Task<string> First => _first.Task;

        public CallStep Invoke(in CallHead head, ReadOnlySpan<byte> message, ref ReplyWriter reply, CallTicket ticket)
        {
            _first.TrySetResult(Encoding.Latin1.GetString(message));
            reply.Message(0);
            return CallStep.Done;
        }
    }
}
