using System.Buffers;

namespace Netcd.Http2.Frames;

/// <summary>
/// Looks ahead in input that cannot be processed yet, for the calls that its client has given up. The connection's
/// owner scans; any thread may ask.
/// </summary>
public sealed class ResetScan
{
    private readonly Lock _lock = new();

    // Guarded by _lock.
    private readonly HashSet<int> _streams = [];
    private volatile bool _hasEnded;

    // Where the next frame begins, counted from the connection's first byte.
    private long _next;

    /// <summary>Whether the input resets a stream, or ends the connection.</summary>
    public bool IsGivenUp(int streamId)
    {
        lock (_lock)
        {
            return _hasEnded || _streams.Contains(streamId);
        }
    }

    /// <summary>Reads the frame headers that it has not seen yet.</summary>
    /// <param name="input">All input that is not processed. It begins with a frame.</param>
    /// <param name="processed">The number of bytes before it.</param>
    /// <param name="isLast">Whether the client has closed its side.</param>
    public void Scan(in ReadOnlySequence<byte> input, long processed, bool isLast)
    {
        _hasEnded |= isLast;
        _next = Math.Max(_next, processed);
        Span<byte> bytes = stackalloc byte[FrameHeader.SizeBytes];
        while (_next - processed + FrameHeader.SizeBytes <= input.Length)
        {
            input.Slice(_next - processed, FrameHeader.SizeBytes).CopyTo(bytes);
            var header = FrameHeader.Read(bytes);
            _next += FrameHeader.SizeBytes + header.Length;
            if (header.Type == FrameType.RstStream)
            {
                lock (_lock)
                {
                    _streams.Add(header.StreamId);
                }
            }
        }
    }
}
