using System.Threading.Channels;
using Netcd.Base.Buffers;
using Netcd.Grpc;

namespace Netcd.Web.Gateway;

/// <summary>
/// The messages that a streaming call sends, in order and with a size limit. Any thread may write, and one reads.
/// </summary>
internal sealed class StreamOutput : StreamOut
{
    // The same limit as for a gRPC stream.
    private const int QueueBytesMax = 256 * 1024;

    // Guards all fields below. Held only briefly, and never while calling other code.
    private readonly Lock _gate = new();
    private readonly Queue<SharedBytes> _messages = new();
    private long _bytes;
    private bool _wasRefused;
    private bool _isClosed;
    private Status? _end;

    // Contains a token if there is something to read.
    private readonly Channel<bool> _work = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    /// <summary>Whether the status with which the call ends has been set.</summary>
    public bool IsEnding
    {
        get
        {
            lock (_gate)
            {
                return _end is not null;
            }
        }
    }

    public override bool TryWrite(ReadOnlySpan<byte> head, SharedBytes? body)
    {
        var isTaken = TryAdd(head, body);
        body?.Release();
        _work.Writer.TryWrite(true);
        return isTaken;
    }

    public override void Finish(Status status)
    {
        lock (_gate)
        {
            _end ??= status;
        }

        _work.Writer.TryWrite(true);
    }

    /// <summary>Returns the next message, whose reference belongs to the caller; null for none.</summary>
    /// <param name="end">If there is no message: the status to end the call with, or null while it continues.</param>
    public SharedBytes? TryTake(out Status? end)
    {
        lock (_gate)
        {
            end = null;
            if (_messages.TryDequeue(out var message))
            {
                _bytes -= message.Length;
                return message;
            }

            end = _end;
            return null;
        }
    }

    /// <summary>Whether a writer that was turned away may try again. Returns true once for each time.</summary>
    public bool TakeWritable()
    {
        lock (_gate)
        {
            if (!_wasRefused || _isClosed || _end is not null || _bytes > QueueBytesMax / 2)
            {
                return false;
            }

            _wasRefused = false;
            return true;
        }
    }

    /// <summary>Waits until there is something to read.</summary>
    public ValueTask<bool> WaitAsync(CancellationToken cancellation) => _work.Reader.ReadAsync(cancellation);

    /// <summary>Drops the queued messages and all later ones, because the call has ended.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            while (_messages.TryDequeue(out var message))
            {
                message.Release();
            }

            _bytes = 0;
        }
    }

    private bool TryAdd(ReadOnlySpan<byte> head, SharedBytes? body)
    {
        var length = head.Length + (body?.Length ?? 0);
        lock (_gate)
        {
            if (_isClosed || _end is not null)
            {
                return true;
            }

            if (_messages.Count > 0 && _bytes + length > QueueBytesMax)
            {
                _wasRefused = true;
                return false;
            }

            var message = SharedBytes.Rent(length);
            head.CopyTo(message.Span);
            body?.Span.CopyTo(message.Span[head.Length..]);
            _messages.Enqueue(message);
            _bytes += length;
            return true;
        }
    }
}
