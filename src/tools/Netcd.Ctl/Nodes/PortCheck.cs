using System.Net.Sockets;

namespace Netcd.Ctl.Nodes;

/// <summary>Quick looks at ports, to choose the endpoints of a command.</summary>
internal static class PortCheck
{
    // doctor must still end within --command-timeout, of which it leaves a fifth.
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(300);

    public static Task<bool> AcceptsAsync(Uri url) => TryAsync(url, static (_, _) => Task.FromResult(true));

    /// <summary>Whether a server answers the start of HTTP/2 without TLS, as a member does.</summary>
    public static Task<bool> SpeaksPlainGrpcAsync(Uri url) => TryAsync(url, static async (stream, deadline) =>
    {
        const int Settings = 4;
        await stream.WriteAsync("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0"u8.ToArray(), deadline);
        var header = new byte[9];
        await stream.ReadExactlyAsync(header, deadline);
        return header is [0, _, _, Settings, ..];
    });

    private static async Task<bool> TryAsync(Uri url, Func<Stream, CancellationToken, Task<bool>> talk)
    {
        using var deadline = new CancellationTokenSource(Patience);
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync(url.DnsSafeHost, url.Port, deadline.Token);
            return await talk(client.GetStream(), deadline.Token);
        }
        catch (Exception problem) when (problem is SocketException or IOException or OperationCanceledException)
        {
            return false;
        }
    }
}
