using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft;

namespace Netcd.Server.Loops.Persisting;

/// <summary>
/// The appends that Raft has handed out, and has not been told are durable. The older ones are with the log loop. The
/// fresh ones go there too, or the raft loop writes them itself once the log loop is idle. Part of the raft loop.
/// </summary>
internal sealed class PendingWrites(LogWriter writer, LogLoop loop, TimeProvider time)
{
    // The memory that an append and an entry take besides their data, roughly.
    private const int AppendBytes = 256;
    private const int EntryBytes = 64;

    // Oldest first. Null stands for a flush.
    private readonly Queue<StorageAppend?> _posted = new();
    private readonly List<StorageAppend> _fresh = [];
    private long _collected;
    private ulong _lastId;

    // The last commit index that was added, and the last entry that may be a change of members.
    private LogIndex _commit;
    private LogIndex _lastChange;

    // That commit index at the last tick, since when it has stood although entries wait, and whether that is too long.
    private (LogIndex Index, long Since, bool IsOverdue) _commitWait;

    /// <summary>Whether the log loop has work, as far as the raft loop knows.</summary>
    internal bool IsBusy => _posted.Count > 0;

    /// <summary>While it is busy: the timestamp since which it has completed nothing.</summary>
    internal long BusySince { get; private set; }

    /// <summary>Whether that is so long ago that the member must not look healthy any more.</summary>
    internal bool IsOverdue { get; private set; }

    internal bool HasFresh => _fresh.Count > 0;

    /// <summary>Whether the fresh appends need a sync.</summary>
    internal bool HasSyncAhead => CommitsChange || _fresh.Exists(static append => append.MustSync);

    /// <summary>
    /// Whether the fresh appends may commit a change of members. They must then be written before any member acts on
    /// it. Otherwise the last of two members could forget the removal of the other, and wait for its vote for ever.
    /// </summary>
    internal bool CommitsChange { get; private set; }

    /// <summary>The memory that all appends hold.</summary>
    internal long Bytes { get; private set; }

    internal bool IsFull => Bytes >= MemberLimits.UnwrittenBytesMax;

    /// <summary>Whether the log loop has completed work that is not collected yet.</summary>
    internal bool HasCompleted => loop.Completed > _collected;

    /// <summary>Whether a commit index waits for a flush.</summary>
    internal bool NeedsFlush => !IsBusy && writer.HasUnwrittenState;

    internal LogLoop Loop => loop;

    /// <summary>Takes the state of the log at the start. Any of its uncommitted entries may be a change.</summary>
    internal void Begin(LogIndex commit, LogIndex last)
    {
        (_commit, _lastChange) = (commit, last);
        RestartCommitWait();
    }

    /// <summary>Called for a new leader, because the time without one says nothing about the disks.</summary>
    internal void RestartCommitWait() => _commitWait = (_commit, time.GetTimestamp(), false);

    internal void Tick(TimeSpan electionTimeout, bool isAllCommitted)
    {
        var limit = MemberLimits.OverdueWriteTimeouts * electionTimeout;
        var since = isAllCommitted || _commit != _commitWait.Index ? time.GetTimestamp() : _commitWait.Since;
        IsOverdue = IsBusy && time.GetElapsedTime(BusySince) >= limit;
        _commitWait = (_commit, since, time.GetElapsedTime(since) >= limit);
    }

    /// <summary>Whether the disks of a quorum have written nothing for too long, although entries wait.</summary>
    internal bool IsCommitOverdue(LogIndex commit) => _commitWait.IsOverdue && commit == _commitWait.Index;

    internal void Add(StorageAppend append)
    {
        Invariant.Check(append.Id == _lastId + 1, $"append {append.Id} follows append {_lastId}");
        Invariant.Check(append.MustSync || (append.Entries.IsEmpty && append.Snapshot is null));
        Invariant.Check(append.Entries.IsEmpty || append.Entries.Span[0].Index > _commit, $"overwrites {_commit}");
        Invariant.Check(append.Snapshot is null || append.Snapshot.Metadata.Index > _commit);
        Invariant.Check((append.HardState?.Commit ?? _commit) >= _commit, $"the commit index falls below {_commit}");
        _lastId = append.Id;
        _fresh.Add(append);
        Bytes += BytesOf(append);
        foreach (ref readonly var entry in append.Entries.Span)
        {
            // An entry replaces all later ones.
            _lastChange = entry.Type != EntryType.Normal ? entry.Index
                : LogIndex.Min(_lastChange, entry.Index.Previous);
        }

        if (append.HardState is { } state && state.Commit > _commit)
        {
            CommitsChange |= _commit < _lastChange;
            _commit = state.Commit;
        }
    }

    /// <summary>
    /// Gives the fresh append to the log loop. It stays if it has a snapshot or commits a change of members, because
    /// Raft must not go on before those are durable, or if it needs no disk. All later ones then stay behind it.
    /// </summary>
    internal void PostFresh()
    {
        if (_fresh is [{ Snapshot: null } append] && !CommitsChange && (IsBusy || append.MustSync) && TryPost(append))
        {
            _fresh.Clear();
        }
    }

    /// <summary>Lets the log loop write the waiting commit index. False if the member stops.</summary>
    internal bool TryPostFlush()
    {
        Invariant.Check(!IsBusy && !HasFresh, $"a flush overtakes appends");
        return TryPost(null);
    }

    /// <summary>Moves the appends that the log loop has made durable to a list, oldest first.</summary>
    internal void Collect(List<StorageAppend> durable)
    {
        for (var completed = loop.Completed; _collected < completed; _collected++)
        {
            if (_posted.Dequeue() is { } append)
            {
                Bytes -= BytesOf(append);
                durable.Add(append);
            }
        }

        (BusySince, IsOverdue) = (IsBusy ? time.GetTimestamp() : 0, false);
    }

    /// <summary>Makes the fresh appends durable on the caller's thread, and moves them to a list.</summary>
    internal void WriteHere(List<StorageAppend> durable)
    {
        Invariant.Check(!IsBusy && HasFresh, $"the raft loop writes beside the log loop, or writes nothing");
        for (var rest = CollectionsMarshal.AsSpan(_fresh); !rest.IsEmpty;)
        {
            rest = rest[writer.Write(rest, CommitsChange)..];
        }

        durable.AddRange(_fresh);
        _fresh.Clear();
        (Bytes, CommitsChange) = (0, false);
    }

    /// <summary>Writes the waiting commit index on the caller's thread.</summary>
    internal void FlushHere()
    {
        Invariant.Check(loop.Completed == _collected + _posted.Count, $"a flush runs beside the log loop");
        writer.Flush();
    }

    private static long BytesOf(StorageAppend append)
    {
        long bytes = AppendBytes;
        foreach (ref readonly var entry in append.Entries.Span)
        {
            bytes += EntryBytes + entry.Data.Length;
        }

        return bytes;
    }

    private bool TryPost(StorageAppend? append)
    {
        if (!loop.Post(append))
        {
            return false;
        }

        BusySince = IsBusy ? BusySince : time.GetTimestamp();
        _posted.Enqueue(append);
        return true;
    }
}
