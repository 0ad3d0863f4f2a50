using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Netcd.Http2.Frames;

namespace Netcd.Grpc.Server.Codec;

/// <summary>
/// Reads a connection's input without allocating a task for each read. Bytes that cannot be processed yet can stay in
/// the pipe while it waits for more, because any new bytes show that the client is alive. Used only by the owner,
/// except for the input notification and <see cref="IsGivenUp"/>.
/// </summary>
/// <remarks>
/// Such bytes are read before anything more is sent, so they wait for one flush at most. Deadlines count from their
/// arrival, and resets in them count at once.
/// </remarks>
internal sealed class InputReader(PipeReader pipe, Action onInput)
{
    // Maximum number of bytes that may stay in the pipe while it waits for more. The connection's window lets half
    // of that in as requests, so the resets behind them are seen too.
    private const int WaitingBytesMax = 2 * 1024 * 1024;

    private ValueTaskAwaiter<ReadResult> _read;
    private ReadResult _kept;
    private bool _isKept;
    private bool _leavesBytes;
    private bool _hasFailed;

    // When the bytes arrived that had to wait: each item ends a part of them, counted from the connection's first byte.
    private Queue<(long End, long At)>? _arrivals;
    private long _consumed;
    private long _noted;

    // Set while bytes wait.
    private volatile ResetScan? _ahead;

    /// <summary>Whether a read has been started whose result has not been taken.</summary>
    public bool IsReading { get; private set; }

    /// <summary>Starts a read. Returns true if it has already completed; otherwise the notification follows.</summary>
    public bool Begin()
    {
#pragma warning disable CA2012 // Awaited by hand, once: its result is taken in TryEnd.
        _read = pipe.ReadAsync().GetAwaiter();
#pragma warning restore CA2012
        IsReading = true;
        if (_read.IsCompleted)
        {
            return true;
        }

        _read.UnsafeOnCompleted(onInput);
        return false;
    }

    /// <summary>
    /// Takes the result of the read. Call <see cref="Advance"/> afterwards. Returns false if the transport has failed.
    /// </summary>
    public bool TryTake(out ReadResult result)
    {
        result = _kept;
        if (!_isKept && !TryEnd(out result))
        {
            return false;
        }

        _kept = default;
        _isKept = false;
        _ahead?.Scan(result.Buffer, _consumed, result.IsCompleted);
        return true;
    }

    /// <summary>Whether bytes that wait show that the client has given up a call. Any thread may ask.</summary>
    public bool IsGivenUp(int streamId) => _ahead is { } ahead && ahead.IsGivenUp(streamId);

    /// <summary>Ends the use of a read's bytes. The rest is read again at once if it is not examined.</summary>
    public void Advance(in ReadResult read, long consumed, bool isExamined, long now)
    {
        var buffer = read.Buffer;
        _consumed += consumed;
        if (!isExamined)
        {
            NoteWaiting(buffer.Slice(consumed), read.IsCompleted, now);
        }
        else if (_ahead is not null && !read.IsCompleted)
        {
            _ahead = null;
        }

        var position = buffer.GetPosition(consumed);
        pipe.AdvanceTo(position, isExamined ? buffer.End : position);
    }

    /// <summary>Returns the first part of the bytes that have waited: its length, and when it arrived.</summary>
    public bool TryPeekWaited(out long length, out long arrivedAt)
    {
        (long End, long At) first = default;
        var isThere = _arrivals is not null && _arrivals.TryPeek(out first);
        (length, arrivedAt) = (first.End - _consumed, first.At);
        return isThere;
    }

    /// <summary>Notes that this part has been processed.</summary>
    public void DropWaited() => _arrivals?.Dequeue();

    /// <summary>
    /// Leaves the received bytes in the pipe, so that <see cref="Begin"/> can wait for more. Returns false if there is
    /// nothing to wait for, because the client has ended its side or sent too much.
    /// </summary>
    public bool TryLeave(long now)
    {
        if (_isKept || !TryEnd(out _kept))
        {
            return false;
        }

        NoteWaiting(_kept.Buffer, _kept.IsCompleted, now);
        if (_kept.IsCompleted || _kept.Buffer.Length > WaitingBytesMax)
        {
            _isKept = true;
            return false;
        }

        pipe.AdvanceTo(_kept.Buffer.Start, _kept.Buffer.End);
        _kept = default;
        return _leavesBytes = true;
    }

    /// <summary>Makes the bytes that were left available: the pending read completes with them.</summary>
    public void StopLeaving()
    {
        if (_leavesBytes)
        {
            _leavesBytes = false;
            pipe.CancelPendingRead();
        }
    }

    // Bytes that were noted before keep their time.
    private void NoteWaiting(in ReadOnlySequence<byte> waiting, bool isLast, long now)
    {
        (_ahead ??= new ResetScan()).Scan(waiting, _consumed, isLast);
        if (_consumed + waiting.Length > _noted)
        {
            _noted = _consumed + waiting.Length;
            (_arrivals ??= new()).Enqueue((_noted, now));
        }
    }

    private bool TryEnd(out ReadResult result)
    {
        IsReading = false;
        result = default;
        try
        {
            result = _hasFailed ? default : _read.GetResult();
        }
        catch (Exception error) when (error is IOException or OperationCanceledException or ObjectDisposedException)
        {
            _hasFailed = true;
        }

        return !_hasFailed;
    }
}
