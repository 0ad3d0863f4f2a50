using System.Net;

namespace Netcd.Grpc.Client;

/// <summary>Counts the connections of a channel on which the server has answered. Thread safe.</summary>
/// <param name="address">The server's address.</param>
/// <param name="authority">The host name to send; null for the one in the address.</param>
/// <param name="send">Sends a request over the channel.</param>
internal sealed class ChannelConnections(
    Uri address, string? authority, Func<HttpRequestMessage, CancellationToken, Task<HttpResponseMessage>> send)
{
    private readonly Lock _lock = new();

    // Changed with Interlocked.
    private int _open;

    // The current attempt to connect without a call, and the source that ends it. Guarded by the lock.
    private Task? _connecting;
    private CancellationTokenSource? _connected;

    public bool IsConnected => Volatile.Read(ref _open) > 0;

    /// <summary>Wraps a new connection. It counts from the server's first answer until it is closed.</summary>
    public Stream Greet(Stream connection) => new GreetedStream(connection, OnGreeted, OnClosed);

    /// <summary>Opens a connection if there is none, and waits until the server has answered on it.</summary>
    public Task ConnectAsync()
    {
        lock (_lock)
        {
            return IsConnected ? Task.CompletedTask : _connecting ??= ConnectNowAsync();
        }
    }

    // The framework opens connections only for requests. Start one, and cancel it as soon as there is a connection,
    // before it is sent. The connection stays open for the next request.
    private async Task ConnectNowAsync()
    {
        using var connected = new CancellationTokenSource();
        using var message = new HttpRequestMessage(HttpMethod.Head, address)
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        message.Headers.Host = authority;
        _connected = connected;
        try
        {
            // Leave the caller's lock before the framework does anything. The caller's context may be blocked.
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            (await send(message, connected.Token).ConfigureAwait(false)).Dispose();
        }
        catch (OperationCanceledException) when (connected.IsCancellationRequested)
        {
            // The request was canceled because there is a connection now.
        }
        finally
        {
            lock (_lock)
            {
                _connected = null;
                _connecting = null;
            }
        }
    }

    private void OnGreeted()
    {
        Interlocked.Increment(ref _open);
        lock (_lock)
        {
            _connected?.Cancel();
        }
    }

    private void OnClosed() => Interlocked.Decrement(ref _open);
}
