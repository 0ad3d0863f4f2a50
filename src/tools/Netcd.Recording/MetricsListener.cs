using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Netcd.Recording;

/// <summary>Answers <c>GET /metrics</c> and <c>GET /health</c>.</summary>
public sealed class MetricsListener : IAsyncDisposable
{
    private const int RequestBytesMax = 16 << 10;
    private const int ConnectionsMax = 16;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    private readonly TcpListener _listener;
    private readonly Func<string> _metrics;
    private readonly Func<string?> _trouble;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _serving;

    /// <exception cref="SocketException">The address cannot be used.</exception>
    public MetricsListener(IPEndPoint address, Func<string> metrics, Func<string?> trouble)
    {
        (_metrics, _trouble) = (metrics, trouble);
        var isWildcard = address.Address.Equals(IPAddress.Any) || address.Address.Equals(IPAddress.IPv6Any);
        _listener = isWildcard ? TcpListener.Create(address.Port) : new TcpListener(address);
        _listener.Start();
        _serving = Task.WhenAll(Enumerable.Range(0, ConnectionsMax).Select(_ => ServeAsync()));
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _serving;
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task ServeAsync()
    {
        var request = new byte[RequestBytesMax];
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                using var client = await _listener.AcceptTcpClientAsync(_stop.Token);
                using var limit = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
                limit.CancelAfter(RequestTimeout);
                await AnswerAsync(client.GetStream(), request, limit.Token);
            }
            catch (Exception problem) when (problem is IOException or SocketException or OperationCanceledException
                or InvalidOperationException)
            {
                // Only this connection is lost. The pause matters if no file descriptor is left.
                await Task.Delay(TimeSpan.FromMilliseconds(10), CancellationToken.None);
            }
        }
    }

    private async Task AnswerAsync(NetworkStream stream, byte[] request, CancellationToken limit)
    {
        var length = 0;
        while (request.AsSpan(0, length).IndexOf("\r\n\r\n"u8) < 0)
        {
            if (length == request.Length
                || await stream.ReadAsync(request.AsMemory(length), limit) is not (> 0 and var count))
            {
                return;
            }

            length += count;
        }

        var (status, body) = Encoding.Latin1.GetString(request, 0, length).Split([' ', '?'], 3) switch
        {
            ["GET", "/metrics", _] => ("200 OK", _metrics()),
            ["GET", "/health", _] => _trouble() is { } text
                ? ("503 Service Unavailable", $"{text}\n")
                : ("200 OK", "ok\n"),
            ["GET", ..] => ("404 Not Found", "404 page not found\n"),
            _ => ("405 Method Not Allowed", ""),
        };
        await stream.WriteAsync(
            Encoding.ASCII.GetBytes(
                $"HTTP/1.1 {status}\r\nContent-Type: text/plain; version=0.0.4\r\nContent-Length: {body.Length}\r\n"
                + $"Connection: close\r\n\r\n{body}"),
            limit);
    }
}
