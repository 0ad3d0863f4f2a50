using System.Globalization;
using System.IO.Pipelines;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Netcd.Grpc.Counting;
using Netcd.Grpc.Dialing;
using Netcd.Grpc.Server.Accepting;
using Netcd.Native;
using Netcd.Native.Sockets;
using Netcd.Native.Tls;
using Netcd.Tls;

namespace Netcd.Grpc.Server.Sockets;

/// <summary>
/// An accepted connection whose reader and writer use the socket directly: a request costs one recv, and a flush one
/// send. An idle connection holds no buffer. See docs/adr/0012.
/// </summary>
internal sealed class PolledConnection : ConnectionContext, IConnectionSocketFeature
{
    private static long _lastToken;

    private readonly SocketPoller _poller;
    private readonly SocketReader _reader;
    private readonly SocketWriter _writer;
    private readonly CancellationTokenSource _closed = new();
    private SharedTls? _tls;
    private int _isClosing;
    private int _isEndReported;

    private PolledConnection(Socket socket, SocketLink link, SocketPoller poller)
    {
        Socket = socket;
        _poller = poller;
        RemoteEndPoint = socket.RemoteEndPoint;
        Usage = new ConnectionUsage { Address = WildcardAddress.Plain(RemoteEndPoint) };
        _writer = new SocketWriter(link, Usage);
        _reader = new SocketReader(link, _writer, Usage);
        Transport = new DuplexPipe(_reader, _writer);
        ConnectionId = Token.ToString(CultureInfo.InvariantCulture);
        ConnectionClosed = _closed.Token;
        LocalEndPoint = socket.LocalEndPoint;
        Features.Set<IConnectionSocketFeature>(this);
    }

    /// <summary>Identifies the connection in its poller.</summary>
    public long Token { get; } = Interlocked.Increment(ref _lastToken);

    /// <summary>The socket, for its options only.</summary>
    public Socket Socket { get; }

    public ConnectionUsage Usage { get; }

    /// <summary>How long the connection has waited for its client to send or to read.</summary>
    public TimeSpan IdleTime => TimeSpan.FromTicks(Math.Max(_reader.WaitTime.Ticks, _writer.WaitTime.Ticks));

    public override IDuplexPipe Transport { get; set; }

    public override string ConnectionId { get; set; }

    public override IFeatureCollection Features { get; } = new FeatureCollection();

    public override IDictionary<object, object?> Items
    {
        get => field ??= new ConnectionItems();
        set;
    }

    private static ConnectionAbortedException Closed => new("the connection is closed");

    /// <summary>Takes over a socket. Returns null if it is already broken, or the system cannot poll it.</summary>
    public static PolledConnection? TryOpen(Socket socket, SocketPoller poller)
    {
        var link = NativeCalls.AreOn
            ? new SocketLink((int)socket.SafeHandle.DangerousGetHandle(), null)
            : new SocketLink(-1, new ManagedSocket(socket));
        PolledConnection connection;
        try
        {
            if (socket.AddressFamily != AddressFamily.Unix)
            {
                socket.NoDelay = true;
                TcpKeepAlive.OfServer(socket);
            }

            if (!NativeCalls.AreOn)
            {
                socket.Blocking = false;
            }

            connection = new PolledConnection(socket, link, poller);
        }
        catch (SocketException)
        {
            socket.Dispose();
            return null;
        }

        if (poller.TryAdd(connection, link))
        {
            return connection;
        }

        connection.Abort();
        return null;
    }

    /// <summary>
    /// Takes over a session after its handshake. From now on, the transport carries the decrypted bytes. No read or
    /// flush may be in progress.
    /// </summary>
    public void StartTls(TlsSession session)
    {
        _tls = new SharedTls(session);
        _writer.StartTls(_tls);
        _reader.StartTls(_tls);
    }

    /// <summary>Called by the poller.</summary>
    public void OnEvent(SocketEvent change)
    {
        if (change.IsEnding)
        {
            HandleOnWorker(change);
        }
        else
        {
            Handle(change);
        }
    }

    private void HandleOnWorker(SocketEvent change) => Workers.Endings.Run(() => Handle(change));

    private void Handle(SocketEvent change)
    {
        if (change.IsWritable)
        {
            _writer.OnWritable();
        }

        if (change.IsReadable)
        {
            _reader.OnReadable(change.IsEnding);
        }

        if (change.IsEnding && Interlocked.Exchange(ref _isEndReported, 1) == 0)
        {
            _closed.Cancel();
        }
    }

    /// <summary>Resets the connection. Any thread may call it.</summary>
    /// <param name="abortReason">
    /// Kestrel passes null when the client has closed its side. There is no reset then, because it would drop the bytes
    /// that the system has not delivered yet.
    /// </param>
    public override void Abort(ConnectionAbortedException? abortReason)
    {
        if (Interlocked.Exchange(ref _isClosing, 1) == 0)
        {
            Close(abortReason ?? Closed, isReset: abortReason is not null);
        }
    }

    /// <summary>Sends what the system accepts at once, and closes the connection. Its user must have ended.</summary>
    public override ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isClosing, 1) == 0)
        {
            _writer.Finish();
            _reader.Discard();
            Close(Closed, isReset: false);
        }

        // An abort on another thread may not have got this far, and the poller must not use a freed session.
        _reader.Close(Closed);
        _writer.Close();
        _tls?.Dispose();
        return base.DisposeAsync();
    }

    // The reader and the writer give up the descriptor first, because its number may be reused at once.
    private void Close(ConnectionAbortedException reason, bool isReset)
    {
        _reader.Close(reason);
        _writer.Close();
        _poller.Remove(this);
        if (isReset)
        {
            Socket.Close(timeout: 0);
        }
        else
        {
            ShutDown();
        }

        // The caller may hold locks that the waiting code needs.
        Workers.Endings.Run(ReportClosed);
    }

    private void ShutDown()
    {
        try
        {
            Socket.Shutdown(SocketShutdown.Both);
        }
        catch (SocketException)
        {
            // The client has reset the connection.
        }

        Socket.Dispose();
    }

    private void ReportClosed()
    {
        _writer.OnWritable();
        _reader.OnReadable(isEnding: true);
        _closed.Cancel();
    }
}
