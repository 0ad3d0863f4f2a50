using System.Buffers;
using Netcd.Base;
using Netcd.Grpc.Server.Sockets;

namespace Netcd.Grpc.Server.Tests.Sockets;

public sealed class ChunkQueueTests
{
    [Theory]
    [InlineData(1, 100)]
    [InlineData(2, 20_000)]
    [InlineData(3, 400_000)]
    public void The_pieces_are_the_written_bytes_in_order(ulong seed, int lengthMax)
    {
        var random = new Prng(seed);
        var (queue, model) = (new ChunkQueue(), new List<byte>());
        for (var step = 0; step < 300; step++)
        {
            var bytes = new byte[random.Next(lengthMax)];
            random.Fill(bytes);
            _ = queue.GetSpan(random.Next(lengthMax));
            queue.Write(bytes);
            model.AddRange(bytes);

            List<byte> pieces = [.. queue.First];
            for (var later = 1; !queue.Later(later).IsEmpty; later++)
            {
                pieces.AddRange(queue.Later(later));
            }

            Assert.True(pieces.ToArray().AsSpan().SequenceEqual([.. model]), $"step {step}");
            var taken = random.Percent(10) ? model.Count : random.Next(model.Count + 1);
            queue.Take(taken);
            model.RemoveRange(0, taken);
            Assert.Equal(model.Count, queue.Length);
        }
    }
}
