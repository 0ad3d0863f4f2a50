using Netcd.Grpc.Server.Tests.Support;
using Netcd.TestKit;

namespace Netcd.Grpc.Server.Tests.Conformance;

public sealed class GrpcStreamTests
{
    [Fact]
    public async Task An_open_call_transfers_messages_in_both_directions()
    {
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address);
        using var content = new DuplexContent();

        var starting = caller.StartAsync("/test.Service/Chat", content, TestTimeout.Token());
        await content.WriteAsync("one");
        using var response = await starting;
        await using var body = await response.Content.ReadAsStreamAsync();
        Assert.Equal("one", await MessageStream.NextTextAsync(body));
        await content.WriteAsync("two");
        Assert.Equal("two", await MessageStream.NextTextAsync(body));
        content.End();

        Assert.Equal("bye", await MessageStream.NextTextAsync(body));
        Assert.Null(await MessageStream.NextTextAsync(body));
        Assert.Equal("0", response.TrailingHeaders.GetValues("grpc-status").Single());
        Assert.Equal(StreamCloseReason.Finished, await server.Methods.Chat.NextClosedAsync());
    }

    [Fact]
    public async Task Several_messages_in_one_frame_are_received_in_order()
    {
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address);

        var answer = await caller.CallAsync(
            "Chat",
            [.. GrpcCaller.Frame("a"u8), .. GrpcCaller.Frame("b"u8), .. GrpcCaller.Frame("c"u8)]);

        Assert.Equal(["a", "b", "c", "bye"], answer.Messages.Select(System.Text.Encoding.UTF8.GetString));
        Assert.Equal("200 0 ", answer.StatusLine);
    }

    [Fact]
    public async Task Handler_may_end_before_the_client_half_closes()
    {
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address);
        using var content = new DuplexContent();

        var call = caller.StartAsync("/test.Service/Chat", content, TestTimeout.Token());
        await content.WriteAsync("finish");
        using var response = await call;
        var answer = GrpcCaller.Answer(response, await response.Content.ReadAsByteArrayAsync());
        content.End();

        Assert.Equal("200 0 ", answer.StatusLine);
        Assert.Equal(StreamCloseReason.Finished, await server.Methods.Chat.NextClosedAsync());
    }

    [Fact]
    public async Task Error_after_messages_is_in_the_trailers()
    {
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address);

        var answer = await caller.CallAsync("Chat", [.. GrpcCaller.Frame("a"u8), .. GrpcCaller.Frame("fail"u8)]);

        Assert.Equal("200 10 as asked", answer.StatusLine);
        Assert.Equal("a", answer.Text);
    }

    [Fact]
    public async Task An_exception_ends_only_its_call()
    {
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address);

        var answer = await caller.CallAsync("Chat", "throw");
        var next = await caller.CallAsync("Echo", "alive");

        Assert.Equal("200 2 internal error", answer.StatusLine);
        Assert.Equal("alive", next.Text);
        await server.Log.WaitForAsync("the stream broke");
    }

    [Fact]
    public async Task A_call_rejected_at_its_start_receives_no_messages()
    {
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address);

        var answer = await caller.CallAsync("Chat", GrpcCaller.Frame("a"u8), ("refuse", "1"));
        var call = await server.Methods.Chat.NextOpenedAsync();

        Assert.Equal("200 7 not you", answer.StatusLine);
        Assert.Equal(StreamCloseReason.Finished, await server.Methods.Chat.NextClosedAsync());
        Assert.Equal(0, call.Messages);
    }

    [Fact]
    public async Task Messages_from_other_threads_are_sent_without_a_flush()
    {
        const int Writers = 4;
        const int Each = 200;
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address);
        using var content = new DuplexContent();

        var starting = caller.StartAsync("/test.Service/Chat", content, TestTimeout.Token());
        var call = await server.Methods.Chat.NextOpenedAsync();
        var writers = Enumerable.Range(0, Writers).Select(writer => Task.Run(() =>
        {
            for (var i = 0; i < Each; i++)
            {
                Assert.True(call.Output.TryWrite([(byte)writer, (byte)i], null));
            }
        })).ToArray();
        using var response = await starting;
        await using var body = await response.Content.ReadAsStreamAsync();
        var next = new int[Writers];
        for (var i = 0; i < Writers * Each; i++)
        {
            var message = await MessageStream.NextAsync(body) ?? [];
            Assert.Equal(next[message[0]]++, message[1]);
        }

        await Task.WhenAll(writers);
        call.Output.Finish(Status.OK);
        Assert.Null(await MessageStream.NextAsync(body));
        content.End();
    }

    [Fact]
    public async Task Cancellation_reaches_the_handler()
    {
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address);
        using var content = new DuplexContent();

        var starting = caller.StartAsync("/test.Service/Chat", content, TestTimeout.Token());
        await content.WriteAsync("x");
        var response = await starting;
        response.Dispose();
        content.End();

        Assert.Equal(StreamCloseReason.Canceled, await server.Methods.Chat.NextClosedAsync());
        var call = await server.Methods.Chat.NextOpenedAsync();
        Assert.True(call.Output.TryWrite("late"u8, null));
    }

    [Fact]
    public async Task Deadline_ends_an_open_stream()
    {
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address);
        using var content = new DuplexContent();

        var starting = caller.StartAsync(
            "/test.Service/Chat", content, TestTimeout.Token(), ("grpc-timeout", "200m"));
        await content.WriteAsync("x");
        using var response = await starting;
        var answer = GrpcCaller.Answer(response, await response.Content.ReadAsByteArrayAsync());
        content.End();

        Assert.Equal("200 4 context deadline exceeded", answer.StatusLine);
        Assert.Equal(StreamCloseReason.DeadlineExceeded, await server.Methods.Chat.NextClosedAsync());
    }

    [Fact]
    public async Task A_slow_reader_pauses_the_writer_and_receives_all_messages()
    {
        const int Count = 400;
        const int Size = 100_000;
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address, windowBytes: 65_535);

        using var response = await caller.StartAsync(
            "/test.Service/Download",
            new ByteArrayContent(GrpcCaller.Frame(System.Text.Encoding.UTF8.GetBytes($"{Count} {Size}"))),
            TestTimeout.Token());
        await using var body = await response.Content.ReadAsStreamAsync();
        await Eventually.MatchesAsync(() => server.Methods.Download.Refusals, seen => seen > 0);
        Assert.InRange(server.Methods.Download.Sent, 1, 100);
        for (var left = Count; left > 0; left--)
        {
            var message = await MessageStream.NextAsync(body) ?? [];
            Assert.Equal(left, BitConverter.ToInt32(message));
            Assert.Equal(Size + 4, message.Length);
        }

        Assert.Null(await MessageStream.NextAsync(body));
        Assert.Equal("0", response.TrailingHeaders.GetValues("grpc-status").Single());
    }

    [Fact]
    public async Task Second_request_of_a_server_stream_ends_it()
    {
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address, windowBytes: 65_535);
        var request = GrpcCaller.Frame("1000000 10"u8);

        var answer = await caller.CallAsync("Download", [.. request, .. request]);

        Assert.Equal(
            "200 13 cardinality violation: received multiple request messages for non-client-streaming RPC",
            answer.StatusLine);
    }
}
