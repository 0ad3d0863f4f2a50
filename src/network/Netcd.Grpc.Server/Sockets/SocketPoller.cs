using System.Collections.Concurrent;
using Netcd.Native;
using Netcd.Native.Sockets;
using Netcd.Scheduling;

namespace Netcd.Grpc.Server.Sockets;

/// <summary>
/// A thread that waits for the events of its connections and handles them itself. Whatever follows a read or a flush
/// runs on this thread, so it must not block. Thread safe.
/// </summary>
internal sealed class SocketPoller : IDisposable
{
    // Null where native calls are off. There is no thread then, and each socket reports its own events.
    private readonly Epoll? _epoll = NativeCalls.AreOn ? new() : null;

    // Tokens are never reused, so a late event of a closed connection finds nothing.
    private readonly ConcurrentDictionary<long, PolledConnection> _connections = new(1, 16);

    // Keeps the descriptors of _epoll open while other threads use them.
    private readonly Lock _gate = new();
    private bool _isStopped;

    public SocketPoller()
    {
        if (_epoll is not { } epoll)
        {
            return;
        }

        try
        {
            new Thread(() => Run(epoll)) { IsBackground = true, Name = "sockets" }.UnsafeStart();
        }
        catch
        {
            epoll.Dispose();
            throw;
        }
    }

    /// <summary>Begins to report a connection's events. Returns false if that is not possible.</summary>
    public bool TryAdd(PolledConnection connection, SocketLink link)
    {
        _connections[connection.Token] = connection;
        lock (_gate)
        {
            if (!NativeCalls.AreOn && !_isStopped)
            {
                link.Managed?.Start(connection.OnEvent);
            }

            return !_isStopped && _epoll?.TryAdd(link.Descriptor, connection.Token) != false;
        }
    }

    public void Remove(PolledConnection connection) => _connections.TryRemove(connection.Token, out _);

    /// <summary>Ends the thread and aborts the remaining connections, without waiting for that.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            if (!_isStopped)
            {
                _isStopped = true;
                _epoll?.Interrupt();
            }
        }

        if (_epoll is null)
        {
            AbortAll();
        }
    }

    private void Run(Epoll epoll)
    {
        using var timer = new StepTimer("sockets", waitsForDisk: false, TimeProvider.System);
        while (HandleEvents(epoll, timer))
        {
        }

        lock (_gate)
        {
            epoll.Dispose();
        }

        AbortAll();
    }

    private void AbortAll()
    {
        foreach (var connection in _connections.Values)
        {
            connection.Abort();
        }
    }

    // A step is all that the thread does before it looks for new events.
    private bool HandleEvents(Epoll epoll, StepTimer timer)
    {
        var changes = epoll.Wait();
        timer.Begin();
        foreach (var change in changes)
        {
            if (change.Token == Epoll.Interrupted)
            {
                return false;
            }

            if (_connections.TryGetValue(change.Token, out var connection))
            {
                connection.OnEvent(change);
            }
        }

        timer.End();
        return true;
    }
}
