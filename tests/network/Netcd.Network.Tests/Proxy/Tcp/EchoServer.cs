using System.Net;
using System.Net.Sockets;

namespace Netcd.Proxy.Tests.Tcp;

/// <summary>Answers each byte with the server's name and the byte. Keeps its port while it is stopped.</summary>
internal sealed class EchoServer : IDisposable
{
    private readonly byte _name;

    // Reserves the port without listening. While the server is stopped, connections are refused, and no other process
    // gets the port.
    private readonly Socket _port = NewSocket();
    private Socket _listener;

    public EchoServer(string name)
    {
        _name = (byte)name[0];
        _port.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        Endpoint = new MemberEndpoint("127.0.0.1", ((IPEndPoint)_port.LocalEndPoint!).Port); // Not null: bound.
        _listener = Listen();
    }

    public MemberEndpoint Endpoint { get; }

    public void Start() => _listener = Listen();

    public void Stop() => _listener.Dispose();

    /// <summary>
    /// Lets a stopped server ignore attempts to connect, like a dead host. The caller disposes the result.
    /// </summary>
    public Socket StartSilent()
    {
        // Linux drops them while the backlog is full.
        _listener = NewSocket();
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, Endpoint.Port));
        _listener.Listen(0);
        var waiting = NewSocket();
        waiting.Connect(IPAddress.Loopback, Endpoint.Port);
        return waiting;
    }

    public void Dispose()
    {
        Stop();
        _port.Dispose();
    }

    private static Socket NewSocket()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
        return socket;
    }

    private Socket Listen()
    {
        var listener = NewSocket();
        listener.Bind(new IPEndPoint(IPAddress.Loopback, Endpoint.Port));
        listener.Listen();
        _ = AcceptAsync(listener);
        return listener;
    }

    private async Task AcceptAsync(Socket listener)
    {
        try
        {
            while (true)
            {
                await AnswerAsync(await listener.AcceptAsync());
            }
        }
        catch (Exception end) when (end is SocketException or ObjectDisposedException)
        {
            // The server was stopped.
        }
    }

    private async Task AnswerAsync(Socket client)
    {
        await using var stream = new NetworkStream(client, ownsSocket: true);
        try
        {
            var question = new byte[1];
            if (await stream.ReadAsync(question) == 1)
            {
                await stream.WriteAsync(new[] { _name, question[0] });
            }
        }
        catch (IOException)
        {
            // The client has disconnected.
        }
    }
}
