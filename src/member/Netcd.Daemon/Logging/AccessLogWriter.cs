using System.Buffers;
using System.Text;
using Netcd.Api.Auditing;
using Netcd.Base.Metrics;

namespace Netcd.Daemon.Logging;

/// <summary>
/// Writes the access log in batches, on a thread of its own. Lines that find the queue full, or that the output
/// refuses, are dropped and counted, and a later line has their number. Thread safe.
/// </summary>
internal sealed class AccessLogWriter : IAccessLogOutput, IDisposable
{
    /// <summary>About 50,000 lines. As many may be on their way to the output.</summary>
    public const int QueueBytesMax = 8 << 20;

    private const int StackBytes = 256 * 1024;

    // A write for each line would cost as much as the request. A kill loses the lines of this time.
    private static readonly TimeSpan BatchTime = TimeSpan.FromMilliseconds(20);

    private readonly AccessLogTarget _target;
    private readonly TimeProvider _time;
    private readonly Action<string> _warn;
    private readonly Thread _thread;

    // The monitor that guards the next three fields.
    private readonly object _gate = new();
    private ArrayBufferWriter<byte> _queue = new();
    private long _overflow;
    private bool _isClosed;

    // The thread only.
    private ArrayBufferWriter<byte> _batch = new();
    private long _unreported;
    private bool _mayBeTorn = true;
    private long _warnedAt;

    /// <param name="target">The output, which is disposed here.</param>
    /// <param name="time">The clock.</param>
    /// <param name="warn">Gets the reason for dropped lines, at most once a minute.</param>
    public AccessLogWriter(AccessLogTarget target, TimeProvider time, Action<string> warn)
    {
        (_target, _time, _warn) = (target, time, warn);
        _thread = new Thread(Run, StackBytes) { IsBackground = true, Name = "access log" };
        _thread.UnsafeStart();
    }

    public Counter Written { get; } = new();

    public Counter Dropped { get; } = new();

    public void Append(ReadOnlySpan<byte> lines, int count)
    {
        lock (_gate)
        {
            var before = _queue.WrittenCount;
            if (_isClosed || (before > 0 && before + lines.Length > QueueBytesMax))
            {
                _overflow += count;
                Dropped.Add(count);
                return;
            }

            _queue.Write(lines);
            if (before == 0 || (before < QueueBytesMax / 4 && _queue.WrittenCount >= QueueBytesMax / 4))
            {
                Monitor.Pulse(_gate);
            }
        }
    }

    /// <summary>Waits for the last lines, unless the output hangs.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isClosed = true;
            Monitor.Pulse(_gate);
        }

        _thread.Join(QueuedLogStream.ExitTimeout);
    }

    private void Run()
    {
        using (_target)
        {
            for (var isLast = false; !isLast;)
            {
                isLast = TakeBatch(out var overflow);
                WriteBatch(_batch.WrittenSpan);
                _batch.ResetWrittenCount();
                Lose(overflow, "the output did not accept them in time");
                ReportLoss();
            }
        }
    }

    private bool TakeBatch(out long overflow)
    {
        lock (_gate)
        {
            while (_queue.WrittenCount == 0 && !_isClosed)
            {
                Monitor.Wait(_gate);
            }

            if (!_isClosed && _queue.WrittenCount < QueueBytesMax / 4)
            {
                Monitor.Wait(_gate, BatchTime);
            }

            (_queue, _batch, overflow, _overflow) = (_batch, _queue, _overflow, 0);
            return _isClosed;
        }
    }

    // Each piece has whole lines, so that a file is rotated between two lines.
    private void WriteBatch(ReadOnlySpan<byte> lines)
    {
        while (!lines.IsEmpty)
        {
            var end = lines[..Math.Min(lines.Length, _target.PieceBytes)].LastIndexOf((byte)'\n');
            var piece = lines[..((end < 0 ? lines.IndexOf((byte)'\n') : end) + 1)];
            var count = piece.Count((byte)'\n');
            ReportLoss();
            if (TryWrite(piece) is { } problem)
            {
                Dropped.Add(count);
                Lose(count, problem);
            }
            else
            {
                Written.Add(count);
            }

            lines = lines[piece.Length..];
        }
    }

    private void Lose(long count, string reason)
    {
        _unreported += count;
        if (count > 0 && (_warnedAt == 0 || _time.GetElapsedTime(_warnedAt) >= TimeSpan.FromMinutes(1)))
        {
            _warnedAt = _time.GetTimestamp();
            _warn(reason);
        }
    }

    private void ReportLoss()
    {
        if (_unreported > 0 && TryWrite(Encoding.ASCII.GetBytes(
            $"{{\"time\":\"{_time.GetUtcNow().UtcDateTime:O}\",\"dropped\":{_unreported}}}\n")) is null)
        {
            _unreported = 0;
        }
    }

    // A kill or a full disk can leave a part of a line, which must not spoil the next one.
    private string? TryWrite(ReadOnlySpan<byte> lines)
    {
        try
        {
            if (_mayBeTorn && _target.EndsInsideLine())
            {
                _target.Stream.Write("\n"u8);
            }

            _target.Stream.Write(lines);
            _mayBeTorn = false;
            return null;
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException
            or ObjectDisposedException or ArgumentOutOfRangeException)
        {
            // The pipe is closed, the disk is full, or the file has reached the limit on its size.
            _mayBeTorn = true;
            return problem.Message;
        }
    }
}
