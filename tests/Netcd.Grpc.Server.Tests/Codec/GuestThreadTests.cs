using Netcd.Grpc.Server.Tests.Support;

namespace Netcd.Grpc.Server.Tests.Codec;

/// <summary>A loop of the member sends its own replies, but no client can keep it busy.</summary>
public sealed class GuestThreadTests
{
    private const ushort InitialWindowSize = 4;

    [Fact]
    public async Task A_loop_sends_only_the_start_of_a_long_reply_and_does_not_wait_for_the_client()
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
            var source = new Source(loop);
            ticket.Complete(Reply.Of(source));
            loop.Start();
            Assert.True(loop.Join(TimeSpan.FromMinutes(1)));

            var frames = await client.ReadStreamAsync(id);
            Assert.Equal(5 + source.Length, frames.Where(frame => frame.Type == RawHttp2.Data).Sum(frame => frame.Payload.Length));
            byLoop = source.FilledByLoop;
        }

        Assert.InRange(byLoop, 1, 2 << 20);
    }

    private sealed class Source(Thread loop) : IReplySource
    {
        private long _filled;

        public long Length => 16 << 20;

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
