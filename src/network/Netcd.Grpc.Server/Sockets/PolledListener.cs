using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;

namespace Netcd.Grpc.Server.Sockets;

/// <summary>Accepts the connections of a listening socket, and gives them to the pollers in turn.</summary>
internal sealed class PolledListener(Socket listening, IReadOnlyList<SocketPoller> pollers) : IConnectionListener
{
    // Without free descriptors every attempt fails at once, until another connection ends.
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromMilliseconds(5);

    // The loop that accepts runs on the thread of .NET's sockets, which also reads the streams of other members.
    private readonly InlineLimit _limit = new();
    private int _next;

    public EndPoint EndPoint { get; } = listening.LocalEndPoint!; // The socket is bound.

    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
    {
        while (true)
        {
            try
            {
                var socket = await _limit.After(listening.AcceptAsync(cancellationToken));
                _next = (_next + 1) % pollers.Count;
                if (PolledConnection.TryOpen(socket, pollers[_next]) is { } connection)
                {
                    return connection;
                }
            }
            catch (Exception unbound) when (unbound is ObjectDisposedException
                or SocketException { SocketErrorCode: SocketError.OperationAborted })
            {
                return null;
            }
            catch (SocketException)
            {
                await Task.Delay(PauseAfterFailure, cancellationToken);
            }
        }
    }

    public ValueTask UnbindAsync(CancellationToken cancellationToken = default) => DisposeAsync();

    public ValueTask DisposeAsync()
    {
        listening.Dispose();
        return default;
    }
}
