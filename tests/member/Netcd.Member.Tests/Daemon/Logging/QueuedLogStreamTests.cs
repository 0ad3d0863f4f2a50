using System.Collections.Concurrent;
using System.Text;
using Netcd.Daemon.Logging;

namespace Netcd.Daemon.Tests.Logging;

public sealed class QueuedLogStreamTests : IDisposable
{
    // Room for ten lines of two digits.
    private const int BytesMax = 20;

    private static readonly TimeSpan Long = TimeSpan.FromMinutes(1);

    private readonly StallingOutput _output = new();
    private readonly QueuedLogStream _queue;

    public QueuedLogStreamTests()
    {
        _queue = new QueuedLogStream(_output, static lines => Encoding.ASCII.GetBytes($"lost {lines}"), BytesMax);
        _queue.Start();
    }

    public void Dispose()
    {
        _output.Resume();
        _queue.Dispose();
        _output.Dispose();
    }

    [Fact]
    public async Task A_stalled_output_holds_up_no_caller_and_later_gets_the_number_of_dropped_lines()
    {
        Write(10, 50);
        Assert.False(_queue.TryDrain(TimeSpan.Zero));

        _output.Resume();
        await TestKit.Eventually.TrueAsync(() => _queue.TryDrain(Long));
        Write(60, 1);

        Assert.True(_queue.TryDrain(Long));
        Assert.Equal([.. Numbers(10, 10), "lost 40", "60"], _output.Lines);
    }

    [Fact]
    public void The_reason_for_the_end_has_room_in_a_full_queue()
    {
        using var log = new LogOutput([_queue]);
        Write(10, 12);
        log.Write(static line => Encoding.ASCII.GetBytes("fatal", line), endsProcess: true);

        _output.Resume();
        QueuedLogStream.DrainAll(Long);

        Assert.Equal([.. Numbers(10, 10), "lost 2", "fatal"], _output.Lines);
    }

    [Fact]
    public void Closing_waits_for_the_lines()
    {
        Write(10, 10);

        _output.Resume();
        _queue.Dispose();

        Assert.Equal(Numbers(10, 10), _output.Lines);
    }

    private static IEnumerable<string> Numbers(int first, int count) =>
        Enumerable.Range(first, count).Select(static number => $"{number}");

    private void Write(int first, int count)
    {
        foreach (var line in Numbers(first, count))
        {
            _queue.Write(Encoding.ASCII.GetBytes(line));
        }
    }

    private sealed class StallingOutput : LogStream
    {
        private readonly TaskCompletionSource _resumed = new();

        public ConcurrentQueue<string> Lines { get; } = new();

        public void Resume() => _resumed.TrySetResult();

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            _resumed.Task.Wait(Long);
            Lines.Enqueue(Encoding.ASCII.GetString(buffer));
        }

        public override void Flush()
        {
            // Nothing is buffered.
        }
    }
}
