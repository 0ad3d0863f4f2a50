using System.Net;
using System.Net.Sockets;

namespace Netcd.Grpc.Dialing;

/// <summary>
/// Opens TCP connections. The framework tries the addresses of a name one after the other, so a silent one uses up the
/// caller's time. Here the next address is tried beside it after a moment (RFC 8305).
/// </summary>
public static class TcpDialer
{
    // As in Go.
    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(300);

    /// <summary>Connects to a name or an address.</summary>
    /// <param name="host">The name or address.</param>
    /// <param name="port">The port.</param>
    /// <param name="prepare">Sets up each socket before it connects. The sockets support both versions of IP.</param>
    /// <param name="cancellation">Ends all attempts.</param>
    /// <exception cref="SocketException">The name is unknown, or the error of its last address.</exception>
    public static async Task<Socket> ConnectAsync(
        string host, int port, Action<Socket>? prepare, CancellationToken cancellation)
    {
        var addresses = await SystemResolver.AddressesAsync(host, cancellation).ConfigureAwait(false);
        return await ConnectAsync(addresses, port, prepare, cancellation).ConfigureAwait(false);
    }

    /// <summary>Connects to the first of these addresses that answers.</summary>
    /// <exception cref="SocketException">The error of the last address.</exception>
    public static Task<Socket> ConnectAsync(
        IEnumerable<IPAddress> addresses, int port, Action<Socket>? prepare, CancellationToken cancellation)
    {
        // In a native program, the first Select loads types at run time, which etcdctl would do at each start.
        List<IPEndPoint> usable = [];
        foreach (var address in addresses)
        {
            if (address.AddressFamily == AddressFamily.InterNetwork || Socket.OSSupportsIPv6)
            {
                usable.Add(new IPEndPoint(address, port));
            }
        }

        return usable.Count switch
        {
            0 => Task.FromException<Socket>(new SocketException((int)SocketError.AddressFamilyNotSupported)),
            1 => AttemptAsync(usable[0], prepare, cancellation),
            _ => RaceAsync([.. usable], prepare, cancellation),
        };
    }

    private static async Task<Socket> RaceAsync(
        IPEndPoint[] targets, Action<Socket>? prepare, CancellationToken cancellation)
    {
        using var race = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        List<Task<Socket>> running = [];
        try
        {
            var last = AttemptAsync(targets[0], prepare, race.Token);
            running.Add(last);
            for (var next = 1; running.Count > 0;)
            {
                var first = Task.WhenAny(running);
                var patience = Task.Delay(next < targets.Length ? HeadStart : Timeout.InfiniteTimeSpan, race.Token);
                await Task.WhenAny(first, patience).ConfigureAwait(false);
                cancellation.ThrowIfCancellationRequested();
                if (first.IsCompleted)
                {
                    var ended = await first.ConfigureAwait(false);
                    running.Remove(ended);
                    if (ended.Exception is null)
                    {
                        return await ended.ConfigureAwait(false);
                    }
                }

                if (next < targets.Length)
                {
                    running.Add(last = AttemptAsync(targets[next++], prepare, race.Token));
                }
            }

            return await last.ConfigureAwait(false);
        }
        finally
        {
            await race.CancelAsync().ConfigureAwait(false);
            await Task.WhenAll(running.Select(CloseAsync)).ConfigureAwait(false);
        }
    }

    private static async Task CloseAsync(Task<Socket> loser)
    {
        try
        {
            (await loser.ConfigureAwait(false)).Dispose();
        }
        catch (Exception problem) when (problem is SocketException or OperationCanceledException)
        {
            // It has closed its socket itself.
        }
    }

    private static async Task<Socket> AttemptAsync(
        IPEndPoint target, Action<Socket>? prepare, CancellationToken cancellation)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            prepare?.Invoke(socket);
            await socket.ConnectAsync(target, cancellation).ConfigureAwait(false);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
