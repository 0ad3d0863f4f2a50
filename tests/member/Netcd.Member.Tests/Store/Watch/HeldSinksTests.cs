using Netcd.Base.Buffers;
using Netcd.Store.Watch;

namespace Netcd.Store.Tests;

public sealed class HeldSinksTests
{
    [Theory]
    [InlineData(true,  100)]
    [InlineData(true,  100, 100, 100, 100)]
    [InlineData(false, 100, 100, 100, 100, 100)]
    [InlineData(false, 100, 100_000)]
    public void Only_a_few_small_responses_wait_for_the_end_of_the_round(bool isHeld, params int[] lengths)
    {
        var (sinks, sink) = (new HeldSinks(), new TestSink { Room = 0 });
        for (var round = 0; round < 2; round++)
        {
            Assert.All(lengths, length => Assert.False(sinks.TryWrite(sink, [], SharedBytes.Rent(length))));
            Assert.Equal(isHeld, sink.IsHeld);
            sinks.EndRound();
            Assert.False(sink.IsHeld);
        }
    }
}
