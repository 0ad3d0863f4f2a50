using Netcd.Base.Buffers;

namespace Netcd.Base.Tests.Buffers;

public sealed class ByteQueueTests
{
    [Theory]
    [InlineData(1, 20)]
    [InlineData(2, 700)]
    [InlineData(3, 40_000)]
    public void Bytes_leave_in_the_order_in_which_they_came(ulong seed, int lengthMax)
    {
        var random = new Prng(seed);
        var (queue, model) = (new ByteQueue(), new List<byte>());
        for (var step = 0; step < 1000; step++)
        {
            var bytes = new byte[random.Next(lengthMax)];
            random.Fill(bytes);
            bytes.CopyTo(queue.Reserve(bytes.Length + random.Next(lengthMax)));
            queue.Add(bytes.Length);
            model.AddRange(bytes);
            var taken = random.Percent(10) ? model.Count : random.Next(model.Count + 1);
            queue.Take(taken);
            model.RemoveRange(0, taken);
            if (random.Percent(30))
            {
                queue.Shrink();
            }

            Assert.True(queue.Memory.Span.SequenceEqual([.. model]), $"step {step}");
        }
    }

    [Fact]
    public void A_short_rest_gives_back_the_large_array()
    {
        var queue = new ByteQueue();
        "rest"u8.CopyTo(queue.Reserve(64 * 1024));
        queue.Add(4);

        queue.Shrink();

        Assert.InRange(queue.Reserve(0).Length, 0, 4096);
        Assert.Equal("rest"u8, queue.Memory.Span);
    }
}
