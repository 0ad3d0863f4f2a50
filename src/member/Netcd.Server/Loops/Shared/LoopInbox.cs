using Netcd.Base;
using Netcd.Scheduling;

namespace Netcd.Server.Loops.Shared;

/// <summary>
/// A queue into a loop: many threads post, and one takes everything at once. The owner sleeps while the queue is empty,
/// and any number of posts wakes it only once, because waking up costs more than most of the work.
/// </summary>
internal sealed class LoopInbox<T>
{
    private readonly Lock _gate = new();
    private ILoopDriver? _owner;
    private List<T> _posted = [];

    // Whether one of the items must not wait for more to arrive.
    private bool _isDue;
    private bool _sleeping;

    // While the owner sleeps: the number of posts that wakes it, and whether it will wake by itself.
    private int _wakeAt;
    private bool _isTimed;
    private bool _isDeferring;

    // The number of waiting items that may be deferred. They do not count as patient ones.
    private int _deferrable;
    private bool _closed;
    private long _posts;

    /// <summary>Drives the loop that takes the items. Set once, before the loop starts.</summary>
    internal ILoopDriver Owner
    {
        get => _owner ?? throw new InvariantException("an inbox has no loop");
        set => _owner = value;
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
            _owner?.Wake();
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
            wake = _sleeping && _posted.Count - _deferrable >= _wakeAt;
            _sleeping &= !wake;
        }

        if (wake)
        {
            _owner?.Wake();
        }

        return true;
    }

    /// <summary>
    /// Posts an item that wakes the owner, unless that asked to defer such items when it fell asleep. False if the
    /// inbox is closed.
    /// </summary>
    internal bool PostDeferrable(T item)
    {
        bool wake;
        lock (_gate)
        {
            if (_closed)
            {
                return false;
            }

            Add(item);
            _deferrable++;
            wake = _sleeping && !_isDeferring;
            _sleeping &= !wake;
        }

        if (wake)
        {
            _owner?.Wake();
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
            _owner?.Wake();
        }
    }

    /// <summary>
    /// Exchanges the posts for the owner's empty list. If there are none, the owner now counts as asleep, and its step
    /// must return <paramref name="rest"/>. That ends the loop once the inbox is closed and empty.
    /// </summary>
    internal bool TryTakeAll(ref List<T> emptied, out NextStep rest) =>
        TryTakeAll(ref emptied, atLeast: 1, Timeout.Infinite, out _, out rest);

    /// <summary>
    /// Does the same, but leaves patient posts until there are enough of them or the given milliseconds have passed.
    /// The list may then be empty. With <paramref name="defers"/>, it leaves deferrable posts for that time too.
    /// </summary>
    internal bool TryTakeAll(
        ref List<T> emptied, int atLeast, int patience, out bool hasWaited, out NextStep rest, bool defers = false)
    {
        lock (_gate)
        {
            // Whoever wakes the owner clears the flag, so here the time has woken it.
            hasWaited = _sleeping && _isTimed;
            if (_isDue || _closed || hasWaited || _posted.Count - _deferrable >= atLeast
                || (_deferrable > 0 && !defers))
            {
                (_posted, emptied) = (emptied, _posted);
                _isDue = false;
                _deferrable = 0;
                _sleeping = false;
                rest = NextStep.Ended;
                return !_closed || emptied.Count > 0;
            }

            _sleeping = true;
            _wakeAt = atLeast;
            _isDeferring = defers;
            _isTimed = patience >= 0;
            rest = _isTimed ? NextStep.IdleFor(TimeSpan.FromMilliseconds(patience)) : NextStep.Idle;
            return false;
        }
    }

    /// <summary>Takes posts, in their order, on behalf of an owner that is held up elsewhere. Thread safe.</summary>
    internal void Take(Predicate<T> isWanted, List<T> taken)
    {
        lock (_gate)
        {
            // The counts no longer fit, so the rest is due.
            _isDue = true;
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

        _owner?.Wake();
    }

    private void Add(T item)
    {
        _posted.Add(item);
        _posts++;
    }
}
