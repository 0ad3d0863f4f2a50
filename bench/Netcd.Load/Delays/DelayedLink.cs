using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Netcd.Load.Delays;

/// <summary>
/// Relays the connections to one port, and delays the bytes in each direction. It sleeps on threads of its own, because
/// timers count whole milliseconds.
/// </summary>
internal sealed class DelayedLink : IDisposable
{
    private const int PieceBytes = 64 << 10;
    private const int PiecesMax = 1024;

    private readonly TcpListener _listener;
    private readonly int _target;
    private readonly TimeSpan _delay;

    public DelayedLink(int port, int target, TimeSpan delay)
    {
        (_listener, _target, _delay) = (new TcpListener(IPAddress.Loopback, port), target, delay);
        _listener.Start();
        Run(Accept);
    }

    /// <summary>Stops listening. The connections end with their members.</summary>
    public void Dispose() => _listener.Dispose();

    private static void Run(Action work) => new Thread(() => UntilClosed(work)) { IsBackground = true }.Start();

    private static void UntilClosed(Action work)
    {
        try
        {
            work();
        }
        catch (Exception problem) when (problem is SocketException or InvalidOperationException)
        {
            // The socket or the queue is closed.
        }
    }

    private void Accept()
    {
        while (true)
        {
            var near = _listener.AcceptSocket();
            Run(() => Relay(near));
        }
    }

    private void Relay(Socket accepted)
    {
        using var near = accepted;
        using var far = new Socket(SocketType.Stream, ProtocolType.Tcp);
        (near.NoDelay, far.NoDelay) = (true, true);
        far.Connect(IPAddress.Loopback, _target);
        Run(() => Copy(far, near));
        Copy(near, far);
    }

    private void Copy(Socket from, Socket to)
    {
        using var pieces = new BlockingCollection<(long Arrived, byte[] Bytes)>(PiecesMax);
        Run(() =>
        {
            UntilClosed(() => Receive(from, pieces));
            pieces.CompleteAdding();
        });
        foreach (var (arrived, bytes) in pieces.GetConsumingEnumerable())
        {
            while (_delay - Stopwatch.GetElapsedTime(arrived) is { Ticks: > 0 } wait)
            {
                LoadSystemCalls.Sleep(wait);
            }

            UntilClosed(() => to.Send(bytes));
        }

        to.Shutdown(SocketShutdown.Both);
    }

    private static void Receive(Socket from, BlockingCollection<(long Arrived, byte[] Bytes)> pieces)
    {
        var buffer = new byte[PieceBytes];
        while (from.Receive(buffer) is > 0 and var count)
        {
            pieces.Add((Stopwatch.GetTimestamp(), buffer[..count]));
        }
    }
}
