namespace Netcd.Grpc.Client.Tests;

public sealed class ReadAheadStreamTests
{
    private const int AheadBytes = 1000;

    [Theory]
    [InlineData(1, 7)]
    [InlineData(10, 10)]
    [InlineData(100, 33)]
    [InlineData(5000, 64)]
    [InlineData(5000, 4000)]
    public async Task Bytes_arrive_in_order_whatever_the_sizes(int pieceBytes, int readBytes)
    {
        var data = new byte[20_000];
        new Random(5).NextBytes(data);
        await using var stream = new ReadAheadStream(new PieceStream(data, pieceBytes), AheadBytes);
        var seen = new MemoryStream();
        var buffer = new byte[readBytes];
        while (await stream.ReadAsync(buffer) is var read and > 0)
        {
            seen.Write(buffer, 0, read);
        }

        Assert.Equal(data, seen.ToArray());
        Assert.Equal(0, await stream.ReadAsync(buffer));
    }

    [Fact]
    public async Task Many_small_reads_need_few_reads_of_the_connection()
    {
        var inner = new CountingStream(new byte[100_000]);
        await using var stream = new ReadAheadStream(inner, AheadBytes);
        var buffer = new byte[100];
        while (await stream.ReadAsync(buffer) > 0)
        {
        }

        Assert.InRange(inner.Reads, 100, 110);
    }

    [Fact]
    public async Task Short_responses_are_read_directly_into_the_callers_buffer()
    {
        var inner = new CountingStream(new byte[50]);
        await using var stream = new ReadAheadStream(inner, AheadBytes);
        Assert.Equal(50, await stream.ReadAsync(new byte[100]));
        Assert.Equal(100, inner.LongestBuffer);
        Assert.Equal(0, await stream.ReadAsync(Memory<byte>.Empty));
        Assert.Equal(0, await stream.ReadAsync(new byte[100]));
        Assert.Equal(100, inner.LongestBuffer);
    }

    /// <summary>
    /// The last bytes that a server sent before it closed the connection may explain why the write failed.
    /// </summary>
    [Fact]
    public async Task A_failed_write_is_reported_only_after_everything_was_read()
    {
        await using var stream = new ReadAheadStream(new ClosedStream(new byte[9]), AheadBytes);
        var write = stream.WriteAsync(new byte[1]).AsTask();
        Assert.Equal(9, await stream.ReadAsync(new byte[20]));
        Assert.False(write.IsCompleted);
        Assert.Equal(0, await stream.ReadAsync(Memory<byte>.Empty));
        Assert.False(write.IsCompleted);
        Assert.Equal(0, await stream.ReadAsync(new byte[20]));
        await Assert.ThrowsAsync<IOException>(() => write);
        await Assert.ThrowsAsync<IOException>(() => stream.WriteAsync(new byte[1]).AsTask());
    }

    [Fact]
    public async Task A_failed_write_does_not_outlive_its_connection()
    {
        var stream = new ReadAheadStream(new ClosedStream([]), AheadBytes);
        var write = stream.WriteAsync(new byte[1]).AsTask();
        Assert.False(write.IsCompleted);
        await stream.DisposeAsync();
        await Assert.ThrowsAsync<IOException>(() => write);
    }

    // A connection that the other side has closed, with bytes left to read.
    private sealed class ClosedStream(byte[] left) : MemoryStream(left)
    {
        public override ValueTask WriteAsync(
            ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
            ValueTask.FromException(new IOException("broken pipe"));
    }

    private sealed class CountingStream(byte[] data) : MemoryStream(data)
    {
        public int Reads { get; private set; }

        public int LongestBuffer { get; private set; }

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Reads++;
            LongestBuffer = Math.Max(LongestBuffer, buffer.Length);
            return base.ReadAsync(buffer, cancellationToken);
        }
    }
}
