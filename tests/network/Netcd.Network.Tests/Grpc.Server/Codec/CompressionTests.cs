using System.Buffers.Binary;
using System.IO.Compression;
using System.Text;
using Netcd.Grpc.Server.Tests.Support;
using Netcd.TestKit;

namespace Netcd.Grpc.Server.Tests.Codec;

/// <summary>A client that compresses its messages receives compressed answers, as with grpc-go.</summary>
public sealed class CompressionTests
{
    private static readonly string Long = new('x', 5000);

    [Theory]
    [InlineData("Echo")]
    [InlineData("Later")]
    [InlineData("Chat")]
    public async Task Long_answers_are_compressed_and_short_ones_are_not(string method)
    {
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address);

        var answer = await CallAsync(caller, method, Encoding.UTF8.GetBytes(Long), "gzip");
        Assert.Equal("gzip", answer.Encoding);
        Assert.True(answer.IsCompressed);
        Assert.InRange(answer.Bytes, 1, 1000);
        Assert.Equal(Long, Encoding.UTF8.GetString(answer.Message));

        var small = await CallAsync(caller, method, "x"u8.ToArray(), "gzip");
        Assert.Equal("gzip", small.Encoding);
        Assert.False(small.IsCompressed);
        Assert.Equal("x", Encoding.UTF8.GetString(small.Message));
    }

    [Fact]
    public async Task Clients_that_do_not_compress_receive_uncompressed_answers()
    {
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address);
        var answer = await CallAsync(caller, "Echo", Encoding.UTF8.GetBytes(Long), "identity");
        Assert.Null(answer.Encoding);
        Assert.False(answer.IsCompressed);
    }

    [Theory]
    [InlineData(500_000,   true)]
    [InlineData(5_000_000, false)]
    public async Task Answers_generated_during_sending_are_compressed_up_to_a_megabyte(
        int length, bool isCompressed)
    {
        await using var server = await TestServer.StartAsync();
        using var caller = new GrpcCaller(server.Address);
        var answer = await CallAsync(caller, "Large", BitConverter.GetBytes((long)length), "gzip");
        Assert.Equal(isCompressed, answer.IsCompressed);
        Assert.Equal(length, answer.Message.Length);
        Assert.Equal((byte)(1000 % 251), answer.Message[1000]);
    }

    private static async Task<(string? Encoding, bool IsCompressed, int Bytes, byte[] Message)> CallAsync(
        GrpcCaller caller, string method, byte[] message, string encoding)
    {
        using var response = await caller.StartAsync(
            $"/{TestMethods.Service}/{method}",
            new ByteArrayContent(GrpcCaller.Frame(message)),
            TestTimeout.Token(),
            ("grpc-encoding", encoding));
        var body = await response.Content.ReadAsByteArrayAsync();
        var length = BinaryPrimitives.ReadInt32BigEndian(body.AsSpan(1));
        var content = body[5..(5 + length)];
        if (body[0] == 1)
        {
            using var plain = new MemoryStream();
            using var gzip = new GZipStream(new MemoryStream(content), CompressionMode.Decompress);
            await gzip.CopyToAsync(plain);
            content = plain.ToArray();
        }

        var named = response.Headers.TryGetValues("grpc-encoding", out var values) ? values.Single() : null;
        return (named, body[0] == 1, length, content);
    }
}
