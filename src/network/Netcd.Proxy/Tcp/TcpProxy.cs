using System.Net;
using System.Net.Sockets;
using Netcd.Base.Buffers;
using Netcd.Grpc.Dialing;
using Netcd.Grpc.Server;

namespace Netcd.Proxy.Tcp;

/// <summary>
/// Forwards connections to endpoints (<c>etcd gateway</c>). An endpoint that cannot be reached is skipped until it can
/// be reached again. Source: server/proxy/tcpproxy/userspace.go.
/// </summary>
public sealed class TcpProxy : IAsyncDisposable
{
    // Each connection needs two sockets. Further connections wait in the listener's backlog.
    private const int ConnectionsMax = 16 * 1024;

    private const int CopyBytes = 128 * 1024;

    private static readonly TimeSpan RetryDelayDefault = TimeSpan.FromMinutes(5);

    // Timers count in milliseconds. With a shorter time, endpoints would be checked only once.
    private static readonly TimeSpan RetryDelayMin = TimeSpan.FromMilliseconds(1);

    // Timers refuse to wait for more than 49 days.
    private static readonly TimeSpan RetryDelayMax = TimeSpan.FromDays(49);

    private static readonly TimeSpan AcceptPause = TimeSpan.FromMilliseconds(50);

    private readonly TcpProxyOptions _options;
    private readonly Remote[] _remotes;
    private readonly RemotePicker _picker;
    private readonly TcpListener _listener;
    private readonly Func<TcpListener, CancellationToken, ValueTask<Socket>> _accept;
    private readonly ITimer _monitor;
    private readonly SemaphoreSlim _room = new(ConnectionsMax);
    private readonly CancellationTokenSource _stop = new();
    private readonly InlineLimit _acceptLimit = new();
    private readonly Task _accepting;

    // Also the lock that guards it.
    private readonly HashSet<Task> _connections = [];

    /// <exception cref="SocketException">It is not possible to listen on the address.</exception>
    public TcpProxy(TcpProxyOptions options)
        : this(options, static (listener, stop) => listener.AcceptSocketAsync(stop))
    {
    }

    /// <summary>For tests in which accepting a connection fails.</summary>
    internal TcpProxy(TcpProxyOptions options, Func<TcpListener, CancellationToken, ValueTask<Socket>> accept)
    {
        ArgumentNullException.ThrowIfNull(options);
        _accept = accept;
        _options = options;
        _remotes = [.. options.Endpoints.Select(static endpoint => new Remote(endpoint))];
        _picker = new RemotePicker(_remotes, options.Random);
        _listener = new TcpListener(options.Listen);
        if (options.Listen.Address.Equals(IPAddress.IPv6Any))
        {
            _listener.Server.DualMode = true;
        }

        _listener.Start();
        _monitor = options.Time.CreateTimer(
            static state => _ = ((TcpProxy)state!).ReactivateAsync(), // Not null: passed below.
            this,
            RetryDelay,
            RetryDelay);
        _accepting = AcceptAsync();
    }

    /// <summary>The address that the proxy listens on.</summary>
    public IPEndPoint EndPoint => (IPEndPoint)_listener.LocalEndpoint;

    private TimeSpan RetryDelay =>
        _options.RetryDelay <= TimeSpan.Zero ? RetryDelayDefault
            : _options.RetryDelay < RetryDelayMin ? RetryDelayMin
            : _options.RetryDelay > RetryDelayMax ? RetryDelayMax
            : _options.RetryDelay;

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _monitor.DisposeAsync();
        _listener.Stop();
        await _accepting;
        Task[] connections;
        lock (_connections)
        {
            connections = [.. _connections];
        }

        await Task.WhenAll(connections);
        _listener.Dispose();
        _room.Dispose();
        _stop.Dispose();
    }

    /// <summary>Copies until the input ends or fails. All connections share the thread of .NET's sockets.</summary>
    private static async Task CopyAsync(Stream input, Stream output, CancellationToken cancellation)
    {
        var limit = new InlineLimit();
        var buffer = Pool.Rent<byte>(CopyBytes);
        try
        {
            while (await limit.After(input.ReadAsync(buffer, cancellation)) is > 0 and var count)
            {
                await output.WriteAsync(buffer.AsMemory(0, count), cancellation);
            }
        }
        finally
        {
            Pool.Return(buffer);
        }
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                await _room.WaitAsync(_stop.Token);
                var incoming = await NextAsync();
                var serving = ServeAsync(incoming);
                lock (_connections)
                {
                    _connections.Add(serving);
                }

                _ = serving.ContinueWith(
                    Served,
                    CancellationToken.None,
                    TaskContinuationOptions.ExecuteSynchronously,
                    TaskScheduler.Default);
            }
        }
        catch (Exception end) when (end is OperationCanceledException or ObjectDisposedException or SocketException)
        {
            // The listener was closed.
        }
    }

    // An error such as too many open files passes, and must not leave a gateway that holds its port and serves nobody.
    private async Task<Socket> NextAsync()
    {
        while (true)
        {
            try
            {
                return await _acceptLimit.After(_accept(_listener, _stop.Token));
            }
            catch (SocketException) when (!_stop.IsCancellationRequested)
            {
                await Task.Delay(AcceptPause, _options.Time, _stop.Token);
            }
        }
    }

    private void Served(Task connection)
    {
        lock (_connections)
        {
            _connections.Remove(connection);
        }

        _room.Release();
    }

    private async Task ServeAsync(Socket incoming)
    {
        using (incoming)
        {
            try
            {
                using var outgoing = await ConnectAsync();
                if (outgoing is null)
                {
                    return;
                }

                incoming.NoDelay = true;
                TcpKeepAlive.OfGateway(incoming);
                await using var left = new NetworkStream(incoming);
                await using var right = new NetworkStream(outgoing);
                using var over = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);

                // As upstream: if one side ends, close both.
                await Task.WhenAny(CopyAsync(left, right, over.Token), CopyAsync(right, left, over.Token));
                await over.CancelAsync();
            }
            catch (Exception end) when (end is IOException or SocketException or OperationCanceledException)
            {
                // One of the two sides has disconnected.
            }
        }
    }

    private async Task<Socket?> ConnectAsync()
    {
        while (_picker.Pick() is { } remote)
        {
            if (await remote.TryConnectAsync(_stop.Token) is { } socket)
            {
                return socket;
            }

            remote.IsActive = false;
            _options.Log?.Invoke(true, "deactivated endpoint", remote.Endpoint.ToString());
        }

        return null;
    }

    // All at once, because a silent endpoint takes minutes to fail.
    private Task ReactivateAsync() =>
        Task.WhenAll(_remotes.Where(static remote => !remote.IsActive).Select(ReactivateAsync));

    private async Task ReactivateAsync(Remote remote)
    {
        try
        {
            using var socket = await remote.TryConnectAsync(_stop.Token);

            // An attempt that fails late must not undo a later one.
            if (socket is not null)
            {
                remote.IsActive = true;
            }

            _options.Log?.Invoke(
                socket is null,
                socket is null ? "failed to activate endpoint (stay inactive for another interval)" : "activated",
                remote.Endpoint.ToString());
        }
        catch (Exception end) when (end is OperationCanceledException or ObjectDisposedException)
        {
            // The proxy is stopping.
        }
    }
}
