using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Connections;
using Netcd.Base.Buffers;
using Netcd.Grpc.Counting;
using Netcd.Native.Sockets;
using Netcd.Native.Tls;
using Netcd.Tls;

namespace Netcd.Grpc.Server.Sockets;

/// <summary>
/// The input of a connection. It receives only while a read needs more bytes, so the client of a user that does not
/// read is stopped by TCP. A read that has to wait completes on the poller's thread.
/// </summary>
internal sealed class SocketReader : PipeReader
{
    // With one more record of TLS and the rest of the last read, this fits in an array of 64 KiB.
    private const int ReceiveBytes = 32 * 1024;

    // Limit for the input that is thrown away at the end.
    private const int DiscardedBytesMax = 1024 * 1024;

    // Errors that mean that the client has gone: EPIPE, ECONNRESET, ETIMEDOUT and EHOSTUNREACH.
    private const int BrokenPipe = 32;
    private const int ResetByPeer = 104;
    private const int TimedOut = 110;
    private const int Unreachable = 113;

    private readonly SocketWriter _writer;
    private readonly ConnectionUsage _usage;

    // Guards the fields below and the use of the socket. Nothing waits while it is held.
    private readonly Lock _gate = new();
    private readonly PendingResult<ReadResult> _read;
    private readonly ByteQueue _buffer = new();

    private SocketLink _socket;
    private SharedTls? _tls;
    private Exception? _failure;
    private bool _isCanceled;
    private bool _isEnded;
    private bool _isEndShown;

    // The number of bytes in the buffer that the user has seen and cannot use without more.
    private int _examined;

    // Whether the socket may have bytes that no further event will announce.
    private bool _mayReceive = true;

    // Whether the end of the stream was announced. It follows the last bytes without an event of its own.
    private bool _isEnding;

    public SocketReader(SocketLink socket, SocketWriter writer, ConnectionUsage usage)
    {
        _usage = usage;
        _socket = socket;
        _writer = writer;
        _read = new PendingResult<ReadResult>(_gate);
    }

    /// <summary>How long a read has waited for the client.</summary>
    public TimeSpan WaitTime => _read.WaitTime;

    private ReadOnlySequence<byte> Content => new(_buffer.Memory);

    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        if (cancellationToken.IsCancellationRequested)
        {
            return ValueTask.FromCanceled<ReadResult>(cancellationToken);
        }

        lock (_gate)
        {
            return !TryGetResult(out var result, out var failure) ? _read.Begin(cancellationToken)
                : failure is null ? new(result)
                : ValueTask.FromException<ReadResult>(failure);
        }
    }

    public override bool TryRead(out ReadResult result)
    {
        lock (_gate)
        {
            return TryGetResult(out result, out var failure) && (failure is null ? true : throw failure);
        }
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        lock (_gate)
        {
            var content = Content;
            var taken = (int)content.Slice(content.Start, consumed).Length;
            _examined = (int)content.Slice(consumed, examined).Length;
            _buffer.Take(taken);
        }
    }

    public override void CancelPendingRead() => Continue(isCanceled: true, isReadable: false, isEnding: false);

    public override void Complete(Exception? exception = null)
    {
        // The connection closes the socket when its user has ended.
    }

    /// <summary>Completes a waiting read if there is something new.</summary>
    public void OnReadable(bool isEnding) => Continue(isCanceled: false, isReadable: true, isEnding);

    /// <summary>Decrypts all further input, and what was received together with the end of the handshake.</summary>
    public void StartTls(SharedTls tls)
    {
        lock (_gate)
        {
            _tls = tls;
            var records = _buffer.Memory.ToArray();
            _buffer.Take(records.Length);
            _examined = 0;
            Decrypt(tls, records);
        }
    }

    /// <summary>
    /// Empties the socket before it is closed. With unread input the system would reset the connection, and drop the
    /// output that it has not sent yet.
    /// </summary>
    public void Discard()
    {
        var scratch = Pool.Rent<byte>(ReceiveBytes);
        lock (_gate)
        {
            for (var (left, count) = (DiscardedBytesMax, 1); left > 0 && count > 0; left -= count)
            {
                count = _socket.Receive(scratch);
            }
        }

        Pool.Return(scratch);
    }

    /// <summary>Stops using the socket. A waiting read fails at the next <see cref="OnReadable"/>.</summary>
    public void Close(ConnectionAbortedException reason)
    {
        lock (_gate)
        {
            _socket = SocketLink.Closed;
            _failure = _failure as ConnectionAbortedException ?? reason;
        }
    }

    private void Continue(bool isCanceled, bool isReadable, bool isEnding)
    {
        ReadResult result;
        Exception? failure;
        lock (_gate)
        {
            _isCanceled |= isCanceled;
            _mayReceive |= isReadable;
            _isEnding |= isEnding;
            if (!_read.IsWaiting || !TryGetResult(out result, out failure))
            {
                return;
            }

            _read.TryClaim();
        }

        if (failure is null)
        {
            _read.SetResult(result);
        }
        else
        {
            _read.SetException(failure);
        }
    }

    private bool TryGetResult(out ReadResult result, out Exception? failure)
    {
        while (!HasResult() && _mayReceive)
        {
            Receive();
        }

        failure = _failure;
        if (!HasResult())
        {
            _buffer.Shrink();
            result = default;
            return false;
        }

        // The ends of thousands of connections may wait for a worker.
        if (_buffer.Length == 0)
        {
            _buffer.Shrink();
        }

        // The closing alert of TLS may arrive with the last bytes. Kestrel rejects a body in a read that shows the end,
        // even a complete one, so the end gets a read of its own, as without TLS.
        _isEndShown |= _isEnded && _buffer.Length <= _examined;
        result = new ReadResult(Content, _isCanceled, _isEndShown);
        _isCanceled = false;
        return true;
    }

    private bool HasResult() => _buffer.Length > _examined || _isCanceled || _isEnded || _failure is not null;

    private void Receive()
    {
        try
        {
            if (_tls is null)
            {
                _buffer.Add(Receive(_buffer.Reserve(ReceiveBytes)));
                return;
            }

            var records = Pool.Rent<byte>(ReceiveBytes);
            Decrypt(_tls, records.AsSpan(0, Receive(records)));
            Pool.Return(records);
        }
        catch (OutOfMemoryException shortage)
        {
            _failure = new IOException(shortage.Message, shortage);
        }
    }

    private int Receive(Span<byte> room)
    {
        var count = _socket.Receive(room);
        _usage.CountReceived(Math.Max(count, 0));

        // A short read has emptied the socket, and later bytes cause an event. This saves the call that finds nothing.
        _mayReceive = count == room.Length || (count > 0 && _isEnding);
        _isEnded |= count == 0;
        if (count is < 0 and not SocketCalls.WouldWait)
        {
            var text = Marshal.GetPInvokeErrorMessage(-count);
            _failure = -count is ResetByPeer or BrokenPipe or TimedOut or Unreachable
                ? new ConnectionResetException(text)
                : new IOException(text);
        }

        return Math.Max(count, 0);
    }

    private void Decrypt(SharedTls tls, ReadOnlySpan<byte> records)
    {
        if (records.IsEmpty)
        {
            return;
        }

        try
        {
            _buffer.Add(tls.Decrypt(records, _buffer.Reserve(records.Length + TlsSession.RecordBytesMax)));
            _isEnded |= tls.HasPeerEnded;
        }
        catch (IOException invalid)
        {
            _failure = invalid;
        }

        if (tls.HasAnswers)
        {
            _writer.SendTlsAnswers();
        }
    }
}
