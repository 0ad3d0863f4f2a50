using System.Net.Security;
using Netcd.Grpc.Server.Tests.Support;
using Netcd.Grpc.Server.Tests.Tls;
using Netcd.TestKit;

namespace Netcd.Grpc.Server.Tests.Codec;

/// <summary>PINGs from either side end only connections that are dead or misused.</summary>
public sealed class GrpcKeepaliveTests : IDisposable
{
    private const ushort InitialWindowSize = 4;

    private readonly TestPki _pki = new();

    public void Dispose() => _pki.Dispose();

    [Fact]
    public async Task Every_ping_over_TLS_is_answered()
    {
        const int Pings = 20;
        var tls = new Netcd.Tls.Serving.TlsServerOptions { CertFile = _pki.CertFile, KeyFile = _pki.KeyFile };
        await using var server = await TestServer.StartAsync(tls: tls);
        var options = TrustingClient.Options(null);
        options.ApplicationProtocols = [SslApplicationProtocol.Http2];
        await using var client = await RawHttp2.OpenOnAsync(await TrustingClient.ConnectAsync(server, options));

        for (var i = 0; i < Pings; i++)
        {
            await client.WriteFrameAsync(RawHttp2.Ping, 0, 0, [0, 0, 0, 0, 0, 0, 0, (byte)i]);
            Assert.Equal(i, (await client.ReadUntilAsync(RawHttp2.Ping)).Payload[7]);
        }
    }

    /// <summary>
    /// This also works without window updates, because the client's TCP acknowledgements show what it has received.
    /// </summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait(TestGroup.Name, TestGroup.Slow)]
    public async Task A_client_that_reads_a_long_answer_slowly_is_not_disconnected(bool opensWindow)
    {
        var limits = new GrpcLimits
        {
            KeepAliveInterval = TimeSpan.FromMilliseconds(500),
            KeepAliveTimeout = TimeSpan.FromMilliseconds(500),
        };
        var time = new ManualTime();
        await using var server = await TestServer.StartAsync(limits, time: time);
        await using var client = await RawHttp2.OpenAsync(server, (InitialWindowSize, int.MaxValue));
        await client.OpenWindowAsync(0, int.MaxValue - 65_535);
        await client.CallAsync(1, "Large", BitConverter.GetBytes(1_000_000_000L));

        while (time.GetElapsedTime(0) < TimeSpan.FromSeconds(4))
        {
            var frame = await client.ReadAsync();
            Assert.NotNull(frame);
            Assert.NotEqual(RawHttp2.GoAway, frame.Type);
            if (frame.Type == RawHttp2.Data)
            {
                await (opensWindow ? client.OpenWindowAsync(1, 1) : Task.CompletedTask);
                await Task.Delay(20);
                time.Advance(TimeSpan.FromMilliseconds(20));
            }
        }
    }

    // Lease renewals share their connection with long lists.
    [Fact]
    public async Task A_client_that_reads_a_long_answer_slowly_gets_other_calls_answered()
    {
        // Far more than the buffers of both sockets.
        const int BytesMax = 40_000_000;
        await using var server = await TestServer.StartAsync();
        await using var client = await RawHttp2.OpenAsync(server, (InitialWindowSize, int.MaxValue));
        await client.OpenWindowAsync(0, int.MaxValue - 65_535);
        await client.CallAsync(1, "Large", BitConverter.GetBytes(1_000_000_000L));
        await client.ReadUntilAsync(RawHttp2.Data);
        await Task.Delay(300);
        await client.CallAsync(3, "Echo", [1]);

        var bytes = 0;
        for (var frames = 1; await client.ReadAsync() is { StreamId: not 3 } frame; frames++)
        {
            bytes += frame.Payload.Length;
            Assert.InRange(bytes, 0, BytesMax);
            await (frames % 4 == 0 ? Task.Delay(1) : Task.CompletedTask);
        }

        Assert.Equal(RawHttp2.Headers, (await client.ReadStreamAsync(3))[^1].Type);
    }
}
