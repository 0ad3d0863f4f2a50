using System.Buffers;
using System.IO.Pipelines;
using Netcd.Grpc.Counting;
using Netcd.Native.Sockets;
using Netcd.Tls;

namespace Netcd.Grpc.Server.Sockets;

/// <summary>
/// The output of a connection. A flush encrypts and sends on the calling thread, and completes when the system has
/// accepted everything. If the socket is full, the poller sends the rest.
/// </summary>
internal sealed class SocketWriter : PipeWriter
{
    private readonly SocketLink _socket;
    private readonly ConnectionUsage _usage;

    // Guards the fields below and the use of the socket. Nothing waits while it is held.
    private readonly Lock _gate = new();
    private readonly PendingResult<FlushResult> _flush;
    private ChunkQueue _unsent = new();
    private SharedTls? _tls;
    private bool _isCanceled;
    private bool _isEnded;

    // The bytes since the last flush. They belong to the user.
    private ChunkQueue _written = new();

    public SocketWriter(SocketLink socket, ConnectionUsage usage)
    {
        _usage = usage;
        _socket = socket;
        _flush = new PendingResult<FlushResult>(_gate);
    }

    /// <summary>How long a flush has waited for the client.</summary>
    public TimeSpan WaitTime => _flush.WaitTime;

    public override bool CanGetUnflushedBytes => true;

    public override long UnflushedBytes => _written.Length;

    public override Span<byte> GetSpan(int sizeHint = 0) => _written.GetSpan(sizeHint);

    public override Memory<byte> GetMemory(int sizeHint = 0) => _written.GetMemory(sizeHint);

    public override void Advance(int bytes) => _written.Advance(bytes);

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        if (cancellationToken.IsCancellationRequested)
        {
            return ValueTask.FromCanceled<FlushResult>(cancellationToken);
        }

        lock (_gate)
        {
            SendWritten();
            return TryGetResult(out var result) ? new(result) : _flush.Begin(cancellationToken);
        }
    }

    public override void CancelPendingFlush()
    {
        lock (_gate)
        {
            _isCanceled = true;
        }

        OnWritable();
    }

    public override void Complete(Exception? exception = null)
    {
        // The connection calls Finish when its user has ended.
    }

    public void StartTls(SharedTls tls)
    {
        lock (_gate)
        {
            _tls = tls;
        }
    }

    /// <summary>Sends what is left of the last flush, and completes that flush if it can.</summary>
    public void OnWritable()
    {
        FlushResult result;
        lock (_gate)
        {
            Send();
            if (!_flush.IsWaiting || !TryGetResult(out result))
            {
                return;
            }

            _flush.TryClaim();
        }

        _flush.SetResult(result);
    }

    /// <summary>Sends the records with which TLS answers the client, unless older bytes are waiting.</summary>
    public void SendTlsAnswers()
    {
        lock (_gate)
        {
            if (_unsent.Length == 0 && !_isEnded)
            {
                _tls?.TakeAnswers(_unsent);
                Send();
            }
        }
    }

    /// <summary>Sends the last bytes and the closing alert of TLS, as far as the socket has room.</summary>
    public void Finish()
    {
        lock (_gate)
        {
            SendWritten();
            if (!_isEnded)
            {
                _tls?.ShutDown(_unsent);
                Send();
            }
        }
    }

    /// <summary>Stops using the socket. A waiting flush ends at the next <see cref="OnWritable"/>.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isEnded = true;
        }
    }

    private bool TryGetResult(out FlushResult result)
    {
        result = new FlushResult(_isCanceled, _isEnded);
        _isCanceled = false;
        return result.IsCanceled || result.IsCompleted || _unsent.Length == 0;
    }

    private void SendWritten()
    {
        if (_tls is null && _unsent.Length == 0)
        {
            (_written, _unsent) = (_unsent, _written);
        }

        while (_written.Length > 0)
        {
            var chunk = _written.First;
            if (!_isEnded)
            {
                Append(chunk);
            }

            _written.Take(chunk.Length);
        }

        Send();
    }

    private void Append(ReadOnlySpan<byte> chunk)
    {
        try
        {
            if (_tls is null)
            {
                _unsent.Write(chunk);
            }
            else
            {
                _tls.Encrypt(chunk, _unsent);
            }
        }
        catch (IOException)
        {
            // The session has failed. The reader reports why.
            _isEnded = true;
        }
    }

    // Stops only when the socket has refused bytes, because only then does the system report new room.
    private void Send()
    {
        while (_unsent.Length > 0)
        {
            var sent = _isEnded ? _unsent.First.Length : _socket.Send(_unsent);
            if (sent == SocketCalls.WouldWait)
            {
                return;
            }

            _isEnded |= sent < 0;
            _usage.CountSent(_isEnded ? 0 : sent);
            _unsent.Take(Math.Max(sent, 0));
        }
    }
}
