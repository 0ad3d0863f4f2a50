using System.Net.Sockets;
using Netcd.Simulation.Cluster;

namespace Netcd.Simulation.Network;

/// <summary>
/// One end of a TCP connection. Bytes arrive in order and in pieces of any size, until the connection breaks. Reads and
/// writes continue in the owner's process.
/// </summary>
internal sealed class SimSocket : Stream
{
    private readonly SimNetwork _network;
    private readonly SimLink _link;

    // An empty piece ends the data. Null closes the connection.
    private readonly Queue<byte[]?> _sent = new();
    private readonly Queue<byte[]> _received = new();
    private readonly Action _arrive;
    private readonly CancellationTokenSource _gone = new();
    private int _readOffset;
    private int _unreadByPeer;
    private bool _isAtEnd;
    private bool _isPeerClosed;
    private bool _isClosed;
    private SocketError _error;
    private TaskCompletionSource? _reader;
    private TaskCompletionSource? _writer;

    private SimSocket(SimNetwork network, MemberRun owner, MemberRun other)
    {
        (_network, Owner, _link, _arrive) = (network, owner, network.Link(owner.Machine, other.Machine), Arrive);
        Peer = this;
    }

    public MemberRun Owner { get; }

    public SimSocket Peer { get; private set; }

    /// <summary>Canceled in the owner's process when the connection is broken, or closed at either end.</summary>
    public CancellationToken Gone => _gone.Token;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public static (SimSocket Near, SimSocket Far) Pair(SimNetwork network, MemberRun near, MemberRun far)
    {
        var (one, other) = (new SimSocket(network, near, far), new SimSocket(network, far, near));
        (one.Peer, other.Peer) = (other, one);
        return (one, other);
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (_error == SocketError.Success && _received.Count == 0 && !_isAtEnd && !_isPeerClosed)
        {
            _reader = new TaskCompletionSource();
            await _reader.Task.WaitAsync(cancellationToken);
        }

        ThrowIfBroken();
        if (_received.Count == 0 && !_isAtEnd)
        {
            // HTTP tells a body that was cut off from a whole one.
            throw new EndOfStreamException("EOF");
        }

        var count = 0;
        while (count < buffer.Length && _received.TryPeek(out var piece))
        {
            var length = Math.Min(buffer.Length - count, piece.Length - _readOffset);
            piece.AsSpan(_readOffset, length).CopyTo(buffer.Span[count..]);
            count += length;
            _readOffset = (_readOffset + length) % piece.Length;
            if (_readOffset == 0)
            {
                _received.Dequeue();
            }
        }

        Peer._unreadByPeer -= count;
        Peer.WakeWriter();
        return count;
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (!buffer.IsEmpty)
        {
            ThrowIfBroken();
            if (_isPeerClosed)
            {
                throw new IOException("broken pipe", new SocketException((int)SocketError.Shutdown));
            }

            var length = Math.Min(buffer.Length, _network.WindowBytes - _unreadByPeer);
            if (length == 0)
            {
                _writer = new TaskCompletionSource();
                await _writer.Task.WaitAsync(cancellationToken);
                continue;
            }

            length = _network.Prng.Percent(3) ? _network.Prng.Next(1, length) : length;
            _unreadByPeer += length;
            if (Owner.IsUp)
            {
                Send(buffer[..length].ToArray());
            }

            buffer = buffer[length..];
        }
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    /// <summary>Ends the data in this direction.</summary>
    public void Shutdown() => Send([]);

    /// <summary>Makes all reads and writes fail.</summary>
    public void Break(SocketError error)
    {
        _error = _error == SocketError.Success ? error : _error;
        Notify();
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush() => throw new NotSupportedException();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (!_isClosed)
        {
            _isClosed = true;
            Break(SocketError.OperationAborted);
            Send(null);
            _network.Closed(this);
        }

        base.Dispose(disposing);
    }

    private void Send(byte[]? piece)
    {
        _sent.Enqueue(piece);
        _link.Send(piece?.Length ?? 0, _arrive);
    }

    private void Arrive()
    {
        var piece = _sent.Dequeue();
        if (piece is { Length: > 0 })
        {
            Peer._received.Enqueue(piece);
        }

        Peer._isAtEnd |= piece is { Length: 0 };
        Peer.WakeReader();
        if (piece is null)
        {
            Peer._isPeerClosed = true;
            Peer.Notify();
        }
    }

    private void Notify()
    {
        WakeReader();
        WakeWriter();
        Owner.Process.Post("socket", _gone.Cancel);
    }

    private void WakeReader() => Wake(ref _reader);

    private void WakeWriter() => Wake(ref _writer);

    private void Wake(ref TaskCompletionSource? waiter)
    {
        if (waiter is not null)
        {
            Owner.Process.Post("socket", waiter.SetResult);
            waiter = null;
        }
    }

    private void ThrowIfBroken()
    {
        if (_error != SocketError.Success)
        {
            throw new IOException("the connection has ended", new SocketException((int)_error));
        }
    }
}
