namespace Netcd.Http2.Streams;

/// <summary>Counts the bytes of complete responses that wait for flow control.</summary>
internal sealed class SendQueue(int bytesMax)
{
    private readonly int _bytesMax = bytesMax;
    private long _bytes;
    private bool _wasFull;

    public bool IsFull => _bytes >= _bytesMax;

    public void Add(int bytes)
    {
        _bytes += bytes;
        _wasFull |= IsFull;
    }

    public void Remove(int bytes) => _bytes -= bytes;

    /// <summary>Whether <see cref="TakeDrained"/> would return true.</summary>
    public bool IsDrainDue => _wasFull && _bytes <= _bytesMax / 2;

    /// <summary>Returns true once each time the queue is half empty again after it was full.</summary>
    public bool TakeDrained()
    {
        if (!IsDrainDue)
        {
            return false;
        }

        _wasFull = false;
        return true;
    }
}
