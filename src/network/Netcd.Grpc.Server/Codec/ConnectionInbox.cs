namespace Netcd.Grpc.Server.Codec;

/// <summary>
/// Passes items from many threads to the connection's owner, which takes all of them at once. Limited by the number of
/// open calls.
/// </summary>
internal sealed class ConnectionInbox
{
    private const int KeptItems = 1024;

    // Guards _filling. Held only to copy one item or to swap the lists.
    private readonly Lock _gate = new();
    private List<InboxItem> _filling = [];
    private List<InboxItem> _spare = [];
    private long _replyBytes;
    private bool _isClosed;

    /// <summary>
    /// Adds an item. Returns false if the connection is closed; the caller must then release what the item holds.
    /// </summary>
    public bool TryAdd(in InboxItem item)
    {
        lock (_gate)
        {
            if (_isClosed)
            {
                return false;
            }

            _filling.Add(item);
            _replyBytes += item.Reply.Source?.Length ?? item.Reply.Message?.Length ?? 0;
            return true;
        }
    }

    /// <summary>
    /// Returns the items added since the last call, or null if there are none. The list is valid until the next call.
    /// </summary>
    public List<InboxItem>? Take() => Take(long.MaxValue, out _);

    /// <summary>Does the same, but leaves the items if their replies are too long together.</summary>
    public List<InboxItem>? Take(long replyBytesMax, out bool isTooMuch)
    {
        lock (_gate)
        {
            isTooMuch = _replyBytes > replyBytesMax;
            if (_filling.Count == 0 || isTooMuch)
            {
                return null;
            }

            var taken = _filling;
            if (_spare.Capacity > KeptItems)
            {
                _spare = [];
            }

            _spare.Clear();
            _replyBytes = 0;
            (_filling, _spare) = (_spare, taken);
            return taken;
        }
    }

    /// <summary>Rejects all further items.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
        }
    }
}
