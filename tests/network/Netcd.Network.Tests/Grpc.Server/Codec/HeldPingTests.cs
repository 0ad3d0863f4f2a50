using Netcd.Grpc.Server.Tests.Support;
using Netcd.TestKit;

namespace Netcd.Grpc.Server.Tests.Codec;

public sealed class HeldPingTests
{
    [Fact]
    [Trait(TestGroup.Name, TestGroup.Slow)]
    public async Task A_bandwidth_ping_that_no_response_follows_is_answered_by_a_timer()
    {
        await using var server = await TestServer.StartAsync();
        await using var client = await RawHttp2.OpenAsync(server);
        byte[] payload = [2, 4, 16, 16, 9, 14, 7, 7];
        for (var id = 1; id <= 21; id += 2)
        {
            await client.CallAsync(id, "Echo", [1]);
            await client.ReadStreamAsync(id);
            await client.WriteFrameAsync(RawHttp2.Ping, 0, 0, payload);

            Assert.Equal(payload, (await client.ReadUntilAsync(RawHttp2.Ping)).Payload);
        }
    }
}
