using Microsoft.AspNetCore.Connections;

namespace Netcd.Grpc.Server.Codec;

/// <summary>
/// Closes a connection when the server stops. If a socket is closed while the client still sends (a window update or a
/// ping answer), the connection is reset, and the end of a long response is lost. The socket is therefore closed only
/// when the client has received everything.
/// </summary>
internal static class Departure
{
    // Between two checks, the last bytes may still be on their way to the socket.
    private const int LooksAtEmpty = 2;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    /// <summary>Waits until the client has received everything or the connection has ended.</summary>
    public static async Task WaitAsync(ConnectionContext connection)
    {
        var progress = new ClientProgress(connection);
        var empty = 0;
        while (empty < LooksAtEmpty && !connection.ConnectionClosed.IsCancellationRequested)
        {
            empty = progress.HasEverything() ? empty + 1 : 0;
            await Task.Delay(Pause, connection.ConnectionClosed)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
