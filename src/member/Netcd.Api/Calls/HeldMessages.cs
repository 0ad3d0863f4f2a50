namespace Netcd.Api.Calls;

/// <summary>
/// Messages that arrive on a stream while an earlier one waits for its token. The connection's thread adds them, and
/// the worker that resumes the first message handles the others after it, so the order is kept.
/// </summary>
internal sealed class HeldMessages
{
    private readonly Lock _lock = new();

    // Guarded by _lock. Null marks the end of the client's messages.
    private readonly Queue<byte[]?> _messages = new();
    private int _bytes;
    private bool _isOver;

    /// <summary>
    /// Adds a message. Returns false if nothing waits any more; the caller then handles the message itself.
    /// </summary>
    /// <param name="message">The message, or null for the end.</param>
    /// <param name="isFull">Whether the message was dropped because too many bytes are waiting.</param>
    public bool TryAdd(byte[]? message, out bool isFull)
    {
        lock (_lock)
        {
            isFull = !_isOver && _bytes > ApiLimits.HeldBytesMax;
            if (!_isOver && !isFull)
            {
                _messages.Enqueue(message);
                _bytes += message?.Length ?? 0;
            }

            return !_isOver;
        }
    }

    /// <summary>Returns the next message. Returns false if there is none; from then on, no messages are held.</summary>
    public bool TryTake(out byte[]? message)
    {
        lock (_lock)
        {
            _isOver = !_messages.TryDequeue(out message);
            return !_isOver;
        }
    }
}
