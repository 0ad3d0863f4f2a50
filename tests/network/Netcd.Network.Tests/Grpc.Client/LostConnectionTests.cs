using System.Net;
using System.Net.Sockets;
using Google.Protobuf.WellKnownTypes;

namespace Netcd.Grpc.Client.Tests;

public sealed class LostConnectionTests
{
    // The framework may report the end of the request or of the response first, so try many connections.
    private const int Connections = 300;

    [Fact]
    public async Task A_stream_fails_as_unavailable_if_its_connection_is_lost()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        for (var number = 0; number < Connections; number++)
        {
            using var channel = new GrpcChannel(new Uri($"http://{listener.LocalEndpoint}"), new GrpcChannelOptions());
            using var call = channel.OpenStream("/service/method", Empty.Parser);
            var answers = call.ReadAllAsync().GetAsyncEnumerator();
            var next = answers.MoveNextAsync().AsTask();
            using (var connection = await listener.AcceptTcpClientAsync())
            {
                // Empty SETTINGS. The client sends the request's headers after it has read them.
                await connection.GetStream().WriteAsync(new byte[] { 0, 0, 0, 4, 0, 0, 0, 0, 0 });
                await connection.GetStream().ReadExactlyAsync(new byte[100]);
            }

            var lost = await Assert.ThrowsAsync<GrpcException>(() => next);
            Assert.Equal(StatusCode.Unavailable, lost.Status.Code);
        }
    }
}
