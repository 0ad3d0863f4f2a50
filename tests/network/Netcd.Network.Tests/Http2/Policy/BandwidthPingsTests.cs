using Netcd.Http2.Frames;
using static Netcd.Http2.Tests.Wire;

namespace Netcd.Http2.Tests.Policy;

public sealed class BandwidthPingsTests
{
    private const string OfGo = "\u0002\u0004\u0010\u0010\u0009\u000e\u0007\u0007";

    private readonly ServerHarness _server = new(new Http2Settings
    {
        TimestampFrequency = ServerHarness.Second, KeepaliveMinTime = TimeSpan.Zero, KeepalivePermitWithoutStream = true,
    });

    public BandwidthPingsTests()
    {
        _server.Send(Headers(1), Headers(3));
        _server.Take();
        for (var i = 0; i < 10; i++)
        {
            _server.Send(Ping(payload: OfGo));
            Assert.Equal([OfGo], Answers());
        }
    }

    [Fact]
    public void The_eleventh_answer_follows_the_next_response()
    {
        _server.Send(WindowUpdate(0, 100), Ping(payload: OfGo));
        _server.Pump();
        Assert.Empty(_server.Take());
        Assert.True(_server.Connection.HoldsPing);

        _server.Connection.SendHeaders(_server.Connection.Find(1)!, HeaderBlock.GrpcOk, endStream: true);
        _server.Pump();

        Assert.Equal([FrameType.Headers, FrameType.Ping], _server.Take().Select(frame => frame.Type));
        Assert.False(_server.Connection.HoldsPing);
    }

    [Fact]
    public void Without_a_response_the_next_tick_answers_once()
    {
        _server.Send(Ping(payload: OfGo));
        _server.Connection.Tick(_server.Now);
        _server.Connection.Tick(_server.Now);
        Assert.Equal([OfGo], Answers());
    }

    [Theory]
    [InlineData("\0\0\0\0\0\0\0\0")]
    [InlineData(OfGo)]
    public void Another_ping_is_answered_at_once_and_in_order(string payload)
    {
        _server.Send(Ping(payload: OfGo));
        _server.Send(Ping(payload: payload));
        Assert.Equal([OfGo, payload], Answers());
    }

    // Otherwise the client would never enlarge the window that the body waits for.
    [Fact]
    public void A_ping_is_answered_at_once_while_a_body_waits_for_the_window()
    {
        _server.Send(WindowUpdate(1, 1 << 20));
        _server.Connection.SendHeaders(_server.Connection.Find(1)!, HeaderBlock.GrpcOk, endStream: false);
        _server.Connection.SendBody(_server.Connection.Find(1)!, new PatternBody(1, 1 << 20));
        _server.Pump();
        _server.Take();

        _server.Send(Ping(payload: OfGo));

        Assert.Equal([OfGo], Answers());
    }

    private string[] Answers() =>
        [.. _server.Take(FrameType.Ping).Select(frame => System.Text.Encoding.Latin1.GetString(frame.Payload))];
}
