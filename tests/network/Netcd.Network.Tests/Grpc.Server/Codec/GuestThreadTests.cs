using Netcd.Grpc.Server.Tests.Support;

namespace Netcd.Grpc.Server.Tests.Codec;

/// <summary>A loop of the member sends its own replies, but no client can keep it busy.</summary>
public sealed class GuestThreadTests
{
    private const ushort InitialWindowSize = 4;

    [Theory]
    [InlineData(1_000,   1_000)]
    [InlineData(100_000, 0)]
    public async Task A_loop_sends_short_replies_and_leaves_long_ones_to_other_threads(int length, int expectedByLoop)
    {
        await using var server = await TestServer.StartAsync();
        await using var client = await RawHttp2.OpenAsync(server, (InitialWindowSize, int.MaxValue));
        await client.OpenWindowAsync(0, int.MaxValue - 65_535);

        // The loop sends nothing if the connection is still busy with the request.
        var byLoop = 0L;
        for (var id = 1; byLoop == 0 && id < 100; id += 2)
        {
            await client.CallAsync(id, "Never", []);
            var ticket = await server.Methods.Never.NextAsync();
            var loop = new Thread(ticket.Owner.FlushHere);
            var source = new Source(loop, length);
            ticket.Complete(Reply.Of(source));
            loop.Start();
            Assert.True(loop.Join(TimeSpan.FromMinutes(1)));

            var frames = await client.ReadStreamAsync(id);
            Assert.Equal(5 + source.Length, frames.Where(frame => frame.Type == RawHttp2.Data).Sum(frame => frame.Payload.Length));
            byLoop = source.FilledByLoop;
        }

        Assert.Equal(expectedByLoop, byLoop);
    }

    private sealed class Source(Thread loop, int length) : IReplySource
    {
        private long _filled;

        public long Length => length;

        public long FilledByLoop { get; private set; }

        public int Fill(Span<byte> destination)
        {
            var count = (int)Math.Min(destination.Length, Length - _filled);
            _filled += count;
            FilledByLoop += Thread.CurrentThread == loop ? count : 0;
            return count;
        }

        public void Release()
        {
        }
    }
}
