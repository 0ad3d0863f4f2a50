using System.Buffers.Binary;
using System.IO.Pipelines;
using Netcd.Base;
using Netcd.Base.Metrics;
using Netcd.Base.Records;
using Netcd.Peer.Streams;
using Netcd.Raft.Messages;
using Netcd.TestKit;

namespace Netcd.Peer.Tests.Streams;

/// <summary>A peer that reads slowly, or not at all.</summary>
public sealed class OutgoingStreamTests
{
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(5);

    private readonly ManualTime _time = new();

    // Buffers like a connection. With inline schedulers, the writer continues before the clock advances once bytes are
    // read.
    private readonly Pipe _connection = new(new PipeOptions(
        readerScheduler: PipeScheduler.Inline, writerScheduler: PipeScheduler.Inline,
        pauseWriterThreshold: 64 * 1024, resumeWriterThreshold: 32 * 1024));

    private int _aborts;

    [Fact]
    public async Task A_large_append_over_a_slow_link_keeps_its_stream()
    {
        var stream = Open();
        Assert.True(stream.TryAdd(Append(1_000_000)));
        stream.Flush();

        var left = 1_000_000L;
        while (left > 0)
        {
            // As raft does with each heartbeat.
            Assert.True(stream.TryAdd(Append(1_000_000)));
            var buffer = (await _connection.Reader.ReadAsync()).Buffer;
            var taken = Math.Min(buffer.Length, 32 * 1024);
            _connection.Reader.AdvanceTo(buffer.GetPosition(taken));
            left -= taken;
            _time.Advance(TimeSpan.FromSeconds(1));
            stream.Beat();
            Assert.Equal(0, _aborts);
        }

        // Nothing follows but the frame's own bytes and link heartbeats.
        var rest = _connection.Reader.TryRead(out var result) ? result.Buffer.Length : 0;
        Assert.True(rest < 1000, $"{rest} bytes");
    }

    [Fact]
    public async Task A_large_append_that_went_unanswered_is_sent_again()
    {
        var stream = Open();
        var sent = 0L;
        while (sent < 2_000_000)
        {
            Assert.True(stream.TryAdd(Append(1_000_000)));
            stream.Flush();
            if (_connection.Reader.TryRead(out var result))
            {
                sent += result.Buffer.Length;
                _connection.Reader.AdvanceTo(result.Buffer.End);
            }

            _time.Advance(TimeSpan.FromMilliseconds(100));
            await Task.Yield();
        }
    }

    [Fact]
    public async Task A_peer_that_takes_nothing_loses_its_stream()
    {
        var stream = Open();
        Assert.True(stream.TryAdd(Append(1_000_000)));
        stream.Flush();
        await _connection.Reader.ReadAsync();

        for (var i = 0; i < 100 && Volatile.Read(ref _aborts) == 0; i++)
        {
            _time.Advance(WriteTimeout);
            stream.Beat();
            await Task.Delay(10);
        }

        Assert.Equal(1, _aborts);
    }

    // Proposals have no term and no index, so all of them look like repetitions of the first.
    [Fact]
    public async Task Large_proposals_are_all_sent()
    {
        const int Count = 5;
        var stream = Open(StreamKind.Message);
        for (var i = 0; i < Count; i++)
        {
            Assert.True(stream.TryAdd(Append(100_000) with { Type = MessageType.Prop, Term = Term.Zero }));
        }

        stream.Beat();
        var decoder = StreamDecoder.For(StreamKind.Message, new MemberId(1), new MemberId(2), 1_000_000);
        var input = _connection.Reader.AsStream();
        for (var i = 0; i < Count; i++)
        {
            var length = new byte[8];
            await input.ReadExactlyAsync(length, TestTimeout.Token());
            var body = new byte[BinaryPrimitives.ReadUInt64BigEndian(length)];
            await input.ReadExactlyAsync(body, TestTimeout.Token());
            Assert.Equal(MessageType.Prop, decoder.Read((byte[])[.. length, .. body])?.Type);
        }
    }

    [Fact]
    public void A_connection_that_fails_to_be_aborted_does_not_throw_into_the_timer()
    {
        var stream = new OutgoingStream(
            StreamKind.MsgApp, _connection.Writer, () => throw new ObjectDisposedException("connection"), new Counter(),
            _time, WriteTimeout);
        Assert.True(stream.TryAdd(Append(100_000)));
        stream.Flush();
        _time.Advance(2 * WriteTimeout);

        stream.Beat();

        Assert.False(stream.TryAdd(Append(1)));
    }

    private OutgoingStream Open(StreamKind kind = StreamKind.MsgApp) =>
        new(kind, _connection.Writer, () => Interlocked.Increment(ref _aborts), new Counter(), _time, WriteTimeout);

    private static Message Append(int bytes) => new()
    {
        Type = MessageType.App,
        From = new MemberId(1),
        To = new MemberId(2),
        Term = new Term(1),
        Entries = new[] { new Entry(new Term(1), new LogIndex(1), EntryType.Normal, new byte[bytes]) },
    };
}
