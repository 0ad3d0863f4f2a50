using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Netcd.Grpc.Dialing;

/// <summary>
/// Connects to a server through a forward proxy with HTTP's CONNECT. The framework does this only for TLS, and sends
/// credentials only after a refusal.
/// </summary>
public static class ProxyTunnel
{
    // Proxies answer with a few short lines.
    private const int HeadBytesMax = 16 * 1024;
    private const int ShownCharactersMax = 100;

    /// <summary>Connects through the proxy, or directly if there is none for this server.</summary>
    /// <param name="server">The server. If a proxy is used, it looks up the name.</param>
    /// <param name="proxy">Is asked for the server's https URL, whether the server uses TLS or not.</param>
    /// <param name="cancellation">Ends the attempt.</param>
    /// <exception cref="SocketException">The direct connection failed.</exception>
    /// <exception cref="TunnelException">The proxy could not be reached, or refused.</exception>
    public static async ValueTask<Stream> ConnectAsync(
        DnsEndPoint server, IWebProxy? proxy, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(server);
        var target = proxy is null ? null : new UriBuilder("https", server.Host, server.Port).Uri;
        if (proxy is null || target is null || proxy.IsBypassed(target)
            || proxy.GetProxy(target) is not { } address || address == target)
        {
            return await DialAsync(server.Host, server.Port, cancellation).ConfigureAwait(false);
        }

        try
        {
            var request = RequestOf(target, proxy.Credentials?.GetCredential(address, "Basic"));
            return address.Scheme == "http"
                ? await OpenAsync(address, request, cancellation).ConfigureAwait(false)
                : throw new IOException($"the scheme {address.Scheme} is not supported");
        }
        catch (Exception problem) when (problem is SocketException or IOException)
        {
            throw new TunnelException($"proxy {address.Host}:{address.Port}: {problem.Message}", problem);
        }
    }

    private static async Task<Stream> DialAsync(string host, int port, CancellationToken cancellation) =>
        new NetworkStream(
            await TcpDialer.ConnectAsync(host, port, TcpKeepAlive.OfClient, cancellation).ConfigureAwait(false),
            ownsSocket: true);

    private static byte[] RequestOf(Uri target, NetworkCredential? user)
    {
        var server = $"{(target.HostNameType == UriHostNameType.IPv6 ? target.Host : target.IdnHost)}:{target.Port}";
        var login = user is null or { UserName: "", Password: "" }
            ? ""
            : "Proxy-Authorization: Basic "
                + $"{Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user.UserName}:{user.Password}"))}\r\n";
        return Encoding.ASCII.GetBytes($"CONNECT {server} HTTP/1.1\r\nHost: {server}\r\n{login}\r\n");
    }

    private static async Task<Stream> OpenAsync(Uri proxy, byte[] request, CancellationToken cancellation)
    {
        var stream = await DialAsync(proxy.IdnHost, proxy.Port, cancellation).ConfigureAwait(false);
        try
        {
            await stream.WriteAsync(request, cancellation).ConfigureAwait(false);
            var line = await ReadStatusAsync(stream, cancellation).ConfigureAwait(false);
            var shown = string.Concat(line.Take(ShownCharactersMax).Where(char.IsAscii).Where(c => !char.IsControl(c)));
            return line.Split(' ') is ["HTTP/1.0" or "HTTP/1.1", "200", ..]
                ? stream
                : throw new IOException($"failed to do connect handshake, response: \"{shown}\"");
        }
        catch
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    // Reads the head of the answer, and returns its first line. It reads single bytes, because the server's greeting
    // may follow in the same packet.
    private static async Task<string> ReadStatusAsync(Stream stream, CancellationToken cancellation)
    {
        var head = new byte[HeadBytesMax];
        for (var count = 1; count <= head.Length; count++)
        {
            if (await stream.ReadAsync(head.AsMemory(count - 1, 1), cancellation).ConfigureAwait(false) == 0)
            {
                throw new IOException("reading server HTTP response: unexpected EOF");
            }

            if (head.AsSpan(0, count).EndsWith("\n\r\n"u8) || head.AsSpan(0, count).EndsWith("\n\n"u8))
            {
                return Encoding.Latin1.GetString(head, 0, Array.IndexOf(head, (byte)'\n')).TrimEnd('\r');
            }
        }

        throw new IOException("reading server HTTP response: the head is too long");
    }
}
