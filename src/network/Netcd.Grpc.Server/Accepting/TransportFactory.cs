using System.Net;
using Microsoft.AspNetCore.Connections;
using Netcd.Grpc.Server.Sockets;

namespace Netcd.Grpc.Server.Accepting;

/// <summary>
/// Opens the listening sockets for Kestrel, limits the connections of listeners that have slots, and owns the pollers.
/// </summary>
internal sealed class TransportFactory(IReadOnlyList<ListenerOptions> listeners)
    : IConnectionListenerFactory, IDisposable
{
    private const int PollersMax = 8;

    private readonly List<SocketPoller> _pollers = [];

    // Reads are answered on the pollers' threads. With fewer threads, each wakes less often and finds more to do, and
    // the other processors remain for the member's loops.
    private int PollerCount => listeners.Any(static listener => listener.ServesGrpc)
        ? Math.Clamp(Environment.ProcessorCount / 2, 1, PollersMax)
        : 1;

    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        while (_pollers.Count < PollerCount)
        {
            _pollers.Add(new SocketPoller());
        }

        var options = listeners.FirstOrDefault(listener => ReferenceEquals(listener.EndPoint, endpoint));
        var socket = options?.Socket ?? ListenSocket.Listen(
            endpoint,
            listeners.Any(static listener => listener.ReusesPort),
            listeners.Any(static listener => listener.ReusesAddress),
            options?.UnsentBytesMax);
        var bound = new PolledListener(socket, _pollers);
        return new(options?.Slots is { } slots ? new LimitedListener(bound, slots) : bound);
    }

    public void Dispose() => _pollers.ForEach(static poller => poller.Dispose());
}
