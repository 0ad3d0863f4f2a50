using System.Text;
using Netcd.Base.Buffers;
using Netcd.Grpc.Server.Tests.Support;
using Netcd.TestKit;

namespace Netcd.Grpc.Server.Tests.Conformance;

public sealed class UnaryTests
{
    [Fact]
    public async Task An_answer_has_headers_a_message_and_trailers()
    {
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address);

        var answer = await caller.CallAsync("Echo", "hello");

        Assert.Equal("200 0 ", answer.StatusLine);
        Assert.Equal("application/grpc", answer.ContentType);
        Assert.False(answer.IsTrailersOnly);
        Assert.Equal("hello", answer.Text);
    }

    [Fact]
    public async Task An_empty_message_is_valid()
    {
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address);

        var answer = await caller.CallAsync("Echo", "");

        Assert.Equal("200 0 ", answer.StatusLine);
        Assert.Equal("", answer.Text);
    }

    [Fact]
    public async Task Error_is_trailers_only_with_its_message_percent_encoded()
    {
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address);

        var answer = await caller.CallAsync("Refuse", "");

        Assert.True(answer.IsTrailersOnly);
        Assert.Equal("200 9 netcd: 50%25 of na%C3%AFve%0Aclients %E2%98%83", answer.StatusLine);
        Assert.Empty(answer.Messages);
    }

    [Fact]
    public async Task An_exception_in_a_handler_is_returned_and_logged_and_the_server_continues()
    {
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address);

        var answer = await caller.CallAsync("Throw", "");
        var next = await caller.CallAsync("Echo", "still here");

        Assert.Equal("200 2 internal error", answer.StatusLine);
        Assert.Equal("still here", next.Text);
        Assert.Contains("the handler broke", await server.Log.WaitForAsync("gRPC handler failed"));
    }

    [Fact]
    public async Task A_malformed_message_has_the_error_of_grpc_go()
    {
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address);

        var answer = await caller.CallAsync("Malformed", "x");

        Assert.Equal(
            "200 13 grpc: error unmarshalling request: proto: wrong wireType = 7 for field Key",
            answer.StatusLine);
        Assert.DoesNotContain(server.Log.Lines, line => line.Contains("failed", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_handler_receives_the_metadata()
    {
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address);

        var token = await caller.CallAsync("Metadata", "token", ("token", "abc.7"), ("token", "second"));
        var binary = await caller.CallAsync("Metadata", "x-bin", ("x-bin", "AAECww"));
        var padded = await caller.CallAsync("Metadata", "x-bin", ("x-bin", "AAECww=="));
        var absent = await caller.CallAsync("Metadata", "hasleader");

        Assert.StartsWith("abc.7", token.Text, StringComparison.Ordinal);
        Assert.Equal([0, 1, 2, 0xc3], binary.Messages.Single());
        Assert.Equal([0, 1, 2, 0xc3], padded.Messages.Single());
        Assert.Equal("200 5 hasleader", absent.StatusLine);
    }

    [Fact]
    public async Task A_pending_call_can_be_completed_by_another_thread()
    {
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address);

        var answer = await caller.CallAsync("Later", "later");

        Assert.Equal("200 0 ", answer.StatusLine);
        Assert.Equal("later", answer.Text);
    }

    [Fact]
    public async Task A_pending_call_can_end_with_an_error_or_a_source()
    {
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address);

        var first = caller.CallAsync("Never", "");
        var ticket = await server.Methods.Never.NextAsync();
        ticket.Complete(Reply.Error(new Status(StatusCode.Unavailable, "etcdserver: request timed out")));
        ticket.Owner.Flush();
        var second = caller.CallAsync("Never", "");
        ticket = await server.Methods.Never.NextAsync();
        ticket.Complete(Reply.Of(new CountingSource(300_000, server.Methods.Sources)));
        ticket.Owner.Flush();

        Assert.Equal("200 14 etcdserver: request timed out", (await first).StatusLine);
        Assert.Equal(300_000, (await second).Messages.Single().Length);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(100_000)]
    public async Task An_incomplete_answer_ends_with_its_status_or_a_reset(int bytes)
    {
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address);

        var call = caller.CallAsync("Never", "");
        var ticket = await server.Methods.Never.NextAsync();
        var end = (bytes, new Status(StatusCode.Unavailable, "netcd: no more"));
        ticket.Complete(Reply.Of(new CountingSource(300_000, server.Methods.Sources) { End = end }));
        ticket.Owner.Flush();

        if (bytes == 0)
        {
            Assert.Equal("200 14 netcd: no more", (await call).StatusLine);
        }
        else
        {
            await Assert.ThrowsAnyAsync<HttpRequestException>(() => call);
        }

        await Eventually.EqualAsync(1, () => server.Methods.Sources.Released);
        Assert.Equal("after", (await caller.CallAsync("Echo", "after")).Text);
    }

    [Fact]
    public async Task A_second_completion_is_ignored_and_its_answer_released()
    {
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address);

        var call = caller.CallAsync("Never", "");
        var ticket = await server.Methods.Never.NextAsync();
        ticket.Complete(Reply.Of(SharedBytes.CopyOf("one"u8)));
        ticket.Complete(Reply.Of(new CountingSource(10, server.Methods.Sources)));
        ticket.Owner.Flush();
        var answer = await call;

        Assert.Equal("one", answer.Text);
        await Eventually.EqualAsync(1, () => server.Methods.Sources.Released);
    }

    [Fact]
    public async Task A_large_answer_is_read_from_its_source()
    {
        const int Length = 3_000_000;
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address);

        var answer = await caller.CallAsync("Large", GrpcCaller.Frame(BitConverter.GetBytes((long)Length)));

        var message = answer.Messages.Single();
        Assert.Equal("200 0 ", answer.StatusLine);
        Assert.Equal(Length, message.Length);
        Assert.True(message.Select((value, index) => value == index % 251).All(right => right));
        Assert.Equal(1, server.Methods.Sources.Released);
    }

    [Fact]
    public async Task A_disconnect_releases_the_source_and_drops_a_late_answer()
    {
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address);
        using var cancellation = new CancellationTokenSource();

        var call = caller.StartAsync(
            "/test.Service/Never", new ByteArrayContent(GrpcCaller.Frame([])), cancellation.Token);
        var ticket = await server.Methods.Never.NextAsync();
        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
        var echo = await caller.CallAsync("Echo", "after");
        ticket.Complete(Reply.Of(new CountingSource(10, server.Methods.Sources)));
        ticket.Owner.Flush();

        Assert.Equal("after", echo.Text);
        await Eventually.EqualAsync(1, () => server.Methods.Sources.Released);
        Assert.Equal(0, server.Methods.Sources.FilledBytes);
    }

    [Fact]
    public async Task Deadline_ends_a_pending_call()
    {
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address);

        var answer = await caller.CallAsync("Never", "", ("grpc-timeout", "50m"));
        var ticket = await server.Methods.Never.NextAsync();
        ticket.Complete(Reply.Of(new CountingSource(10, server.Methods.Sources)));
        ticket.Owner.Flush();

        Assert.Equal("200 4 context deadline exceeded", answer.StatusLine);
        await Eventually.EqualAsync(1, () => server.Methods.Sources.Released);
    }

    [Fact]
    public async Task A_distant_deadline_has_no_effect()
    {
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address);

        foreach (var timeout in new[] { "99999999H", "90S", "99999m", "99999999u", "30M" })
        {
            Assert.Equal("200 0 ", (await caller.CallAsync("Later", "x", ("grpc-timeout", timeout))).StatusLine);
        }
    }

    [Fact]
    public async Task Another_thread_can_answer_a_thousand_calls_on_ten_connections()
    {
        await using var server = await TestServer.StartAsync();
        var callers = Enumerable.Range(0, 10).Select(_ => new GrpcCaller(server.Address)).ToArray();

        var calls = Enumerable.Range(0, 1000).Select(async number =>
        {
            for (var round = 0; round < 10; round++)
            {
                var text = $"{number}/{round}";
                var answer = await callers[number % callers.Length].CallAsync("Later", text);
                Assert.Equal(text, answer.Text);
            }
        });
        await Task.WhenAll(calls);

        Array.ForEach(callers, caller => caller.Dispose());
    }

    [Fact]
    public async Task A_message_split_after_every_byte_is_reassembled()
    {
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address);
        var frame = GrpcCaller.Frame(Encoding.UTF8.GetBytes("split"));

        for (var cut = 1; cut < frame.Length; cut++)
        {
            using var content = new DuplexContent();
            var call = caller.SendAsync("/test.Service/Echo", content);
            await content.WriteAsync(frame[..cut]);
            await content.WriteAsync(frame[cut..]);
            content.End();
            Assert.Equal("split", (await call).Text);
        }
    }
}
