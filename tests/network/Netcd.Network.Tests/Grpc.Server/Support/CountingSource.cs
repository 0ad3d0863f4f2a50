using Netcd.Base;

namespace Netcd.Grpc.Server.Tests.Support;

/// <summary>A long message whose byte at offset i is i modulo 251.</summary>
public sealed class CountingSource : IReplySource
{
    private readonly SourceCounter _counter;
    private long _offset;
    private bool _isReleased;

    public CountingSource(long length, SourceCounter counter)
    {
        Length = length;
        _counter = counter;
        counter.OnMade();
    }

    public long Length { get; }

    /// <summary>The offset at which the source ends early, and the status with which it does.</summary>
    public (long Offset, Status Status)? End { get; init; }

    public int Fill(Span<byte> destination)
    {
        Invariant.Check(!_isReleased);
        if (End is { } end && _offset >= end.Offset)
        {
            throw new ReplyEndedException(end.Status);
        }

        var count = (int)Math.Min(destination.Length, Length - _offset);
        for (var i = 0; i < count; i++)
        {
            destination[i] = (byte)((_offset + i) % 251);
        }

        _offset += count;
        _counter.OnFilled(count);
        return count;
    }

    public void Release()
    {
        Invariant.Check(!_isReleased);
        _isReleased = true;
        _counter.OnReleased();
    }
}
