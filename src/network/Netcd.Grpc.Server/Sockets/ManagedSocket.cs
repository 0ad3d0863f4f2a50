using System.Net.Sockets;
using Netcd.Native.Sockets;

namespace Netcd.Grpc.Server.Sockets;

/// <summary>
/// The managed form of <see cref="SocketCalls"/> and <see cref="Epoll"/> for one connection. Its calls never wait, and
/// its events come from the thread pool. One thread at a time may receive, and one may send.
/// </summary>
internal sealed class ManagedSocket(Socket socket)
{
    /// <summary>The result of a call on a broken connection: the negated ECONNRESET of Linux.</summary>
    public const int Broken = -104;

    private const int BufferBytes = 32 * 1024;

    private readonly byte[] _input = new byte[BufferBytes];
    private Action<SocketEvent>? _report;

    // The result of the receive that fills _input; WouldWait while it runs. It stays once it is 0 or Broken.
    private volatile int _received = SocketCalls.WouldWait;
    private int _taken;

    // The send that waits for room; null if there is none.
    private Task<int>? _sending;

    /// <summary>Begins to report events.</summary>
    public void Start(Action<SocketEvent> report)
    {
        _report = report;
        _ = FillAsync();
    }

    /// <inheritdoc cref="SocketCalls.Receive(int, Span{byte})"/>
    public int Receive(Span<byte> room)
    {
        var received = _received;
        if (received <= 0)
        {
            return received;
        }

        var count = Math.Min(room.Length, received - _taken);
        _input.AsSpan(_taken, count).CopyTo(room);
        _taken += count;
        if (_taken == received)
        {
            (_taken, _received) = (0, SocketCalls.WouldWait);
            _ = FillAsync();
        }

        return count;
    }

    /// <summary>
    /// Returns the number of bytes that the system has accepted, or an error. The framework cannot report room in a
    /// socket, so bytes that find none are sent in the background. They count as accepted at the first call after
    /// that, which must begin with the same bytes.
    /// </summary>
    public int Send(ReadOnlySpan<byte> bytes)
    {
        if (_sending is { } sending)
        {
            if (!sending.IsCompleted)
            {
                return SocketCalls.WouldWait;
            }

            _sending = null;
            return sending.Result;
        }

        try
        {
            var count = socket.Send(bytes, SocketFlags.None, out var error);
            if (error != SocketError.WouldBlock)
            {
                return error == SocketError.Success ? count : Broken;
            }
        }
        catch (ObjectDisposedException)
        {
            return Broken;
        }

        var copy = bytes[..Math.Min(bytes.Length, BufferBytes)].ToArray();
        _sending = ResultAsync(() => socket.SendAsync(copy.AsMemory()));
        _ = _sending.ContinueWith(_ => _report?.Invoke(SocketEvent.Writable), TaskScheduler.Default);
        return SocketCalls.WouldWait;
    }

    private static async Task<int> ResultAsync(Func<ValueTask<int>> call)
    {
        try
        {
            return await call().ConfigureAwait(false);
        }
        catch (Exception problem) when (problem is SocketException or ObjectDisposedException)
        {
            return Broken;
        }
    }

    // It yields, because the caller holds the reader's lock.
    private async Task FillAsync()
    {
        var count = await ResultAsync(() => socket.ReceiveAsync(_input.AsMemory()))
            .ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        _received = count;
        _report?.Invoke(count > 0 ? SocketEvent.Readable : SocketEvent.Ending);
    }
}
