using Netcd.Base;

namespace Netcd.Wal;

/// <summary>
/// A log that is locked and read, but unchanged. A member can thus decide whether it starts before it writes anything.
/// </summary>
public sealed class LockedLog : IDisposable
{
    private readonly Action _sync;
    private readonly Func<WriteAheadLog> _open;

    // Null once the segments are closed, or belong to the open log.
    private Action? _close;

    internal LockedLog(WalContent content, Action sync, Func<WriteAheadLog> open, Action close) =>
        (Content, _sync, _open, _close) = (content, sync, open, close);

    public WalContent Content { get; }

    /// <summary>
    /// Makes <see cref="Content"/> durable, and changes no byte. <see cref="Open"/> does that too, so only a caller
    /// that changes another file because of the content before then needs it.
    /// </summary>
    public void Sync()
    {
        Invariant.Check(_close is not null, $"the log is no longer locked");
        _sync();
    }

    /// <summary>Cuts off what follows the records, and opens the log for appending. The caller owns it.</summary>
    public WriteAheadLog Open()
    {
        Invariant.Check(_close is not null, $"the log is opened twice");
        var log = _open();
        _close = null;
        return log;
    }

    /// <summary>Unlocks the log, unless it was opened.</summary>
    public void Dispose()
    {
        _close?.Invoke();
        _close = null;
    }
}
