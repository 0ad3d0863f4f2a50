namespace Netcd.Daemon.Logging;

/// <summary>
/// Writes lines to an output on a thread of its own, so that a full pipe or a hanging disk holds up no poller and no
/// loop. If too many lines wait, further ones are dropped, and a line in their place reports their number. Until
/// <see cref="Start"/>, the caller writes each line itself. Thread safe.
/// </summary>
/// <param name="output">The output. Each of its writes gets one line.</param>
/// <param name="describeLoss">Returns the line that reports a number of dropped lines.</param>
/// <param name="bytesMax">The limit for the waiting lines.</param>
internal sealed class QueuedLogStream(
    Stream output, Func<long, byte[]> describeLoss, int bytesMax = 4 * 1024 * 1024) : LogStream
{
    /// <summary>The message of the line that reports a loss.</summary>
    public const string LossMessage = "dropped log lines because the output did not accept them in time";

    /// <summary>How long a process that ends waits for its lines to be written.</summary>
    public static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(5);

    private const int StackBytes = 256 * 1024;

    // The streams that have a thread. Also the lock that guards it.
    private static readonly List<QueuedLogStream> Running = [];

    // A line stays in the queue until it is written. This is also the monitor that guards all fields.
    private readonly Queue<byte[]> _lines = new();
    private long _bytes;
    private long _dropped;
    private bool _isStarted;
    private bool _isClosed;

    // Whether a wait for the output has timed out, and the output has accepted nothing since.
    private bool _isStalled;

    /// <summary>
    /// Call this before an exit. Waits until all streams have written their lines, or the time is over. They take no
    /// more lines, so that the reason for the exit stays the last one.
    /// </summary>
    public static void DrainAll(TimeSpan timeout)
    {
        QueuedLogStream[] streams;
        lock (Running)
        {
            streams = [.. Running];
        }

        Array.ForEach(streams, static stream => stream.Seal());
        var began = TimeProvider.System.GetTimestamp();
        foreach (var stream in streams)
        {
            stream.TryDrain(timeout - TimeProvider.System.GetElapsedTime(began));
        }
    }

    /// <summary>Starts the thread. If the system refuses it, callers still write their lines themselves.</summary>
    public void Start()
    {
        lock (_lines)
        {
            try
            {
                new Thread(Run, StackBytes) { IsBackground = true, Name = "log lines" }.UnsafeStart();
                _isStarted = true;
            }
            catch (Exception refused) when (refused is OutOfMemoryException or ThreadStartException)
            {
                return;
            }
        }

        lock (Running)
        {
            Running.Add(this);
        }
    }

    public override void Write(ReadOnlySpan<byte> buffer) => Add(buffer, isLast: false);

    /// <summary>Writes a line that explains why the process ends. Such lines have room in a full queue.</summary>
    public void WriteLast(ReadOnlySpan<byte> line) => Add(line, isLast: true);

    public override void Flush()
    {
        // Each line is flushed when it is written.
    }

    /// <summary>Waits until all lines are written. Returns false if the time is over first.</summary>
    public bool TryDrain(TimeSpan timeout)
    {
        var began = TimeProvider.System.GetTimestamp();
        lock (_lines)
        {
            while (_lines.Count > 0 && !_isStalled)
            {
                var left = timeout - TimeProvider.System.GetElapsedTime(began);
                _isStalled = left <= TimeSpan.Zero || !Monitor.Wait(_lines, left);
            }

            return _lines.Count == 0;
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            Seal();

            // If the output hangs, the thread still uses it.
            if (TryDrain(ExitTimeout))
            {
                output.Dispose();
            }

            lock (Running)
            {
                Running.Remove(this);
            }
        }

        base.Dispose(disposing);
    }

    private void Seal()
    {
        lock (_lines)
        {
            _isClosed = true;
            Monitor.PulseAll(_lines);
        }
    }

    private void Add(ReadOnlySpan<byte> line, bool isLast)
    {
        lock (_lines)
        {
            if (_isClosed)
            {
                return;
            }

            if (!_isStarted)
            {
                TryWrite(output, line);
            }
            else if (isLast ? _bytes < 2L * bytesMax : _bytes < bytesMax && _dropped == 0)
            {
                ReportLoss();
                Enqueue(line.ToArray());
            }
            else
            {
                _dropped++;
            }
        }
    }

    private void Enqueue(byte[] line)
    {
        _lines.Enqueue(line);
        _bytes += line.Length;
        Monitor.PulseAll(_lines);
    }

    private void ReportLoss()
    {
        if (_dropped > 0)
        {
            Enqueue(describeLoss(_dropped));
            _dropped = 0;
        }
    }

    private void Run()
    {
        while (WaitForLine() is { } line)
        {
            TryWrite(output, line);
            lock (_lines)
            {
                _bytes -= _lines.Dequeue().Length;
                _isStalled = false;

                // Lines are accepted again only from here on. Otherwise a slow output would get a report for each line.
                if (_bytes <= bytesMax / 2)
                {
                    ReportLoss();
                }

                Monitor.PulseAll(_lines);
            }
        }
    }

    private byte[]? WaitForLine()
    {
        lock (_lines)
        {
            while (_lines.Count == 0 && !_isClosed)
            {
                Monitor.Wait(_lines);
            }

            return _lines.TryPeek(out var line) ? line : null;
        }
    }
}
