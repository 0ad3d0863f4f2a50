using System.Text;
using Netcd.Base;
using Netcd.Grpc.Server.Tests.Support;

namespace Netcd.Grpc.Server.Tests.Codec;

/// <summary>A call sees its own metadata, and so its own token, whatever arrives between its headers and its message.</summary>
public sealed class CallMetadataTests
{
    private const byte EndHeaders = 4;
    private const ushort InitialWindowSize = 4;

    // POST, http, and the three newest fields of the table.
    private static readonly byte[] Newest = [0x83, 0x86, 0xc0, 0xbf, 0xbe];

    [Theory]
    [InlineData(1UL)]
    [InlineData(2UL)]
    [InlineData(3UL)]
    public async Task Interleaved_calls_keep_their_tokens(ulong seed)
    {
        var random = new Prng(seed);
        await using var server = await TestServer.StartAsync();
        await using var client = await RawHttp2.OpenAsync(server);
        var open = new List<(int Stream, string Token)>();
        var token = "";
        for (var stream = 1; stream < 600; stream += 2)
        {
            var isNew = stream == 1 || random.Next(3) == 0;
            token = isNew ? $"token of {stream}" : token;
            await client.WriteFrameAsync(RawHttp2.Headers, EndHeaders, stream, isNew ? Inserting(token) : Newest);
            open.Add((stream, token));
            while (open.Count > 0 && random.Next(2) == 0)
            {
                var call = open[random.Next(open.Count)];
                open.Remove(call);
                await (random.Next(8) == 0
                    ? client.WriteFrameAsync(RawHttp2.Reset, 0, call.Stream, [0, 0, 0, 8])
                    : AssertTokenAsync(client, call.Stream, call.Token));
            }
        }

        foreach (var (stream, expected) in open)
        {
            await AssertTokenAsync(client, stream, expected);
        }
    }

    // More calls wait with the same headers than a connection notes, and answered ones are reused meanwhile.
    [Fact]
    public async Task Many_calls_with_the_same_literal_token_keep_it_when_another_follows()
    {
        await using var server = await TestServer.StartAsync();
        await using var client = await RawHttp2.OpenAsync(server);
        await client.WriteFrameAsync(RawHttp2.Headers, EndHeaders, 1, Inserting("first"));
        var open = new List<(int Stream, string Token)> { (1, "first") };
        for (var stream = 3; stream < 900; stream += 2)
        {
            var token = $"token {stream / 300}";
            await client.WriteFrameAsync(RawHttp2.Headers, EndHeaders, stream, [.. Newest[..^1], 0, .. Inserted("token", token)[1..]]);
            if (stream % 7 == 0)
            {
                await AssertTokenAsync(client, stream, token);
            }
            else
            {
                open.Add((stream, token));
            }
        }

        foreach (var (stream, expected) in open)
        {
            await AssertTokenAsync(client, stream, expected);
        }
    }

    [Fact]
    public async Task A_call_without_a_token_does_not_get_the_one_before_it()
    {
        await using var server = await TestServer.StartAsync();
        await using var client = await RawHttp2.OpenAsync(server);
        await client.WriteFrameAsync(RawHttp2.Headers, EndHeaders, 1, Inserting("secret"));
        await client.WriteFrameAsync(RawHttp2.Headers, EndHeaders, 3, Newest);
        await AssertTokenAsync(client, 1, "secret");
        await client.WriteFrameAsync(RawHttp2.Headers, EndHeaders, 5, Newest[..^1]);
        await client.WriteFrameAsync(RawHttp2.Headers, EndHeaders, 7, Newest);
        await client.WriteMessageAsync(5, "token"u8.ToArray(), ends: true);

        Assert.DoesNotContain(await client.ReadStreamAsync(5), frame => frame.Type == RawHttp2.Data);
        await AssertTokenAsync(client, 3, "secret");
    }

    [Fact]
    public async Task A_call_that_waits_for_a_slow_client_keeps_its_token()
    {
        await using var server = await TestServer.StartAsync();
        await using var client = await RawHttp2.OpenAsync(server, (InitialWindowSize, 0));
        var stream = 1;
        for (; stream < 1200; stream += 2)
        {
            await client.CallAsync(stream, "Page", []);
        }

        await client.WriteFrameAsync(RawHttp2.Headers, EndHeaders, stream, Inserting("mine"));
        await client.WriteMessageAsync(stream, "token"u8.ToArray(), ends: true);
        await client.WriteFrameAsync(RawHttp2.Headers, EndHeaders, stream + 2, Inserting("other"));
        await client.OpenWindowAsync(0, int.MaxValue - 65_535);
        await client.WriteFrameAsync(RawHttp2.Settings, 0, 0, [0, 4, 0, 1, 0, 0]);

        Assert.Equal("mine", await ReadTextAsync(client, stream));
    }

    private static byte[] Inserting(string token) =>
    [
        0x83, 0x86, .. Inserted(":path", "/test.Service/Metadata"), .. Inserted("content-type", "application/grpc"),
        .. Inserted("token", token),
    ];

    private static byte[] Inserted(string name, string value) =>
        [0x40, (byte)name.Length, .. Encoding.ASCII.GetBytes(name), (byte)value.Length, .. Encoding.ASCII.GetBytes(value)];

    private static async Task AssertTokenAsync(RawHttp2 client, int stream, string expected)
    {
        await client.WriteMessageAsync(stream, "token"u8.ToArray(), ends: true);
        Assert.Equal(expected, await ReadTextAsync(client, stream));
    }

    private static async Task<string> ReadTextAsync(RawHttp2 client, int stream)
    {
        var data = Assert.Single(await client.ReadStreamAsync(stream), frame => frame.Type == RawHttp2.Data);
        return Encoding.ASCII.GetString(data.Payload.AsSpan(5));
    }
}
