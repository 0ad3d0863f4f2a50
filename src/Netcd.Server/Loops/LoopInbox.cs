using Netcd.Disk;

namespace Netcd.Server.Loops;

/// <summary>
/// A queue into a loop: many threads post, and one takes everything at once. The owner sleeps while the queue is empty,
/// and any number of posts wakes it only once, because waking up costs more than most of the work.
/// </summary>
internal sealed class LoopInbox<T>
{
    private readonly Lock _gate = new();
    private readonly WakeSignal _wake = new();
    private List<T> _posted = [];

    // Whether one of the items must not wait for more to arrive.
    private bool _isDue;
    private bool _sleeping;

    // While the owner sleeps: the number of posts that wakes it, and whether it will wake by itself.
    private int _wakeAt;
    private bool _isTimed;
    private bool _closed;
    private long _posts;

    /// <summary>
    /// Whether the owner sleeps, and the number of posts so far. If two looks at several idle inboxes show the same
    /// numbers, nothing has happened in between. For tests that control the time.
    /// </summary>
    internal (bool IsIdle, long Posts) Activity
    {
        get
        {
            lock (_gate)
            {
                return ((_sleeping && !_isTimed) || _closed, _posts);
            }
        }
    }

    /// <summary>Whether the owner has finished all items so far, and waits for more.</summary>
    internal bool IsDrained
    {
        get
        {
            lock (_gate)
            {
                return _sleeping && _posted.Count == 0 && !_closed;
            }
        }
    }

    /// <summary>Describes for people what the owner is doing.</summary>
    internal string State
    {
        get
        {
            lock (_gate)
            {
                return _closed ? "ended, or about to end"
                    : _sleeping ? $"waiting for work after {_posts} posts"
                    : $"working; {_posted.Count} of {_posts} posts wait";
            }
        }
    }

    /// <summary>Posts an item; false if the inbox is closed.</summary>
    internal bool Post(T item)
    {
        bool wake;
        lock (_gate)
        {
            if (_closed)
            {
                return false;
            }

            Add(item);
            _isDue = true;
            wake = _sleeping;
            _sleeping = false;
        }

        if (wake)
        {
            _wake.Set();
        }

        return true;
    }

    /// <summary>
    /// Posts an item that may wait until there are as many as the owner asked for when it fell asleep. False if the
    /// inbox is closed.
    /// </summary>
    internal bool PostPatiently(T item)
    {
        bool wake;
        lock (_gate)
        {
            if (_closed)
            {
                return false;
            }

            Add(item);
            wake = _sleeping && _posted.Count >= _wakeAt;
            _sleeping &= !wake;
        }

        if (wake)
        {
            _wake.Set();
        }

        return true;
    }

    /// <summary>
    /// Posts an item that can wait until the owner wakes for another reason. True if the owner sleeps; everything that
    /// it wrote before it fell asleep is then visible.
    /// </summary>
    internal bool PostQuietly(T item)
    {
        lock (_gate)
        {
            if (!_closed)
            {
                Add(item);
                _isDue = true;
            }

            return _sleeping;
        }
    }

    /// <summary>Wakes the owner if it sleeps.</summary>
    internal void Wake()
    {
        bool wake;
        lock (_gate)
        {
            wake = _sleeping;
            _sleeping = false;
        }

        if (wake)
        {
            _wake.Set();
        }
    }

    /// <summary>
    /// Waits for posts and exchanges them for the owner's empty list; false once the inbox is closed and empty.
    /// </summary>
    internal bool TakeAll(ref List<T> emptied) =>
        TakeAll(ref emptied, atLeast: 1, Timeout.Infinite, out _);

    /// <summary>
    /// Does the same, but waits for patient posts until there are enough of them or the given milliseconds have passed.
    /// The list may then be empty.
    /// </summary>
    internal bool TakeAll(ref List<T> emptied, int atLeast, int patience, out bool hasWaited)
    {
        hasWaited = false;
        while (true)
        {
            lock (_gate)
            {
                if (_isDue || _closed || hasWaited || _posted.Count >= atLeast)
                {
                    var isEnd = _closed && _posted.Count == 0;
                    (_posted, emptied) = (emptied, _posted);
                    _isDue = false;
                    _sleeping = false;
                    return !isEnd;
                }

                _sleeping = true;
                _wakeAt = atLeast;
                _isTimed = patience >= 0;
            }

            hasWaited = !_wake.Wait(patience);
        }
    }

    /// <summary>Takes posts, in their order, on behalf of an owner that is held up elsewhere. Thread safe.</summary>
    internal void Take(Predicate<T> isWanted, List<T> taken)
    {
        lock (_gate)
        {
            _posted.RemoveAll(item =>
            {
                if (!isWanted(item))
                {
                    return false;
                }

                taken.Add(item);
                return true;
            });
        }
    }

    /// <summary>Rejects further posts and wakes the owner, which still gets the earlier ones.</summary>
    internal void Close()
    {
        lock (_gate)
        {
            _closed = true;
            _sleeping = false;
        }

        _wake.Set();
    }

    private void Add(T item)
    {
        _posted.Add(item);
        _posts++;
    }
}
