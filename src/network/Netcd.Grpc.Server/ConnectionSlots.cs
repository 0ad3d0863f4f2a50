using Netcd.Grpc.Server.Sockets;

namespace Netcd.Grpc.Server;

/// <summary>
/// Limits how many connections are served at once. Listeners can share the limit. Further connections wait in the
/// system's queue until another one ends. Thread safe.
/// </summary>
/// <param name="count">The limit.</param>
/// <param name="idleMax">
/// If no slot is free, the connection that has waited longest for its client is closed, once it has waited this long.
/// Null closes none.
/// </param>
public sealed class ConnectionSlots(int count, TimeSpan? idleMax = null) : IDisposable
{
    private const int ChecksForIdleMax = 10;

    private readonly SemaphoreSlim _free = new(count, count);

    // The connections that may be closed to make room. Also the lock that guards it.
    private readonly HashSet<PolledConnection> _connections = [];

    public void Dispose() => _free.Dispose();

    internal Task TakeAsync(CancellationToken cancellation) =>
        idleMax is { } idle ? MakeRoomAsync(idle, cancellation) : _free.WaitAsync(cancellation);

    /// <summary>Notes the connection for which a slot was taken.</summary>
    internal void Assign(PolledConnection connection)
    {
        if (idleMax is not null)
        {
            lock (_connections)
            {
                _connections.Add(connection);
            }
        }
    }

    /// <summary>Frees the slot of a connection, or one that was never assigned.</summary>
    internal void Release(PolledConnection? connection)
    {
        if (idleMax is not null && connection is not null)
        {
            lock (_connections)
            {
                _connections.Remove(connection);
            }
        }

        _free.Release();
    }

    private async Task MakeRoomAsync(TimeSpan idle, CancellationToken cancellation)
    {
        var wait = TimeSpan.Zero;
        while (!await _free.WaitAsync(wait, cancellation))
        {
            TakeIdlest(idle)?.Abort();
            wait = idle / ChecksForIdleMax;
        }
    }

    private PolledConnection? TakeIdlest(TimeSpan idle)
    {
        lock (_connections)
        {
            return _connections.MaxBy(static connection => connection.IdleTime) is { } idlest
                && idlest.IdleTime >= idle && _connections.Remove(idlest) ? idlest : null;
        }
    }
}
