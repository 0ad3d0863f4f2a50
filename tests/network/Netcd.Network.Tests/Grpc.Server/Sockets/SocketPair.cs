using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Netcd.Grpc.Server.Sockets;

namespace Netcd.Grpc.Server.Tests.Sockets;

/// <summary>A polled connection and its client, on loopback with small buffers.</summary>
internal sealed class SocketPair : IAsyncDisposable
{
    private const int BufferBytes = 128 * 1024;

    public SocketPair()
    {
        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.SendBufferSize = BufferBytes;
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        Client.ReceiveBufferSize = BufferBytes;
        Client.Connect(listener.LocalEndPoint!); // It is bound.
        Server = PolledConnection.TryOpen(listener.Accept(), Poller) ?? throw new IOException("not opened");
    }

    public SocketPoller Poller { get; } = new();

    public Socket Client { get; } = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };

    public PolledConnection Server { get; }

    public PipeReader Input => Server.Transport.Input;

    public PipeWriter Output => Server.Transport.Output;

    public async ValueTask DisposeAsync()
    {
        await Server.DisposeAsync();
        Client.Dispose();
        Poller.Dispose();
    }
}
