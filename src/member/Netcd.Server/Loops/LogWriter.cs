using Netcd.Base;
using Netcd.Base.Metrics;
using Netcd.Base.Records;
using Netcd.Base.TestBuilds;
using Netcd.Raft;
using Netcd.Server.Peers;
using Netcd.Server.Shared;
using Netcd.Wal;

namespace Netcd.Server.Loops;

/// <summary>
/// Makes appends durable. Everything that the raft loop has collected goes into one write and one sync, and the
/// messages that depend on it are sent only afterwards. The raft loop itself calls this, because a separate thread
/// would cost two hand-overs per batch (ADR 5). Whatever arrives in the meantime is the next batch.
/// </summary>
internal sealed class LogWriter(
    WriteAheadLog log,
    MemberStatus status,
    Action<Snapshot> saveSnapshot,
    PeerOutbox? outbox,
    Action prepareLog,
    TimeProvider time,
    Histogram syncSeconds,
    IMemberLog? lines = null)
{
    // If a batch has more bytes than this, it is written before more is added. This limits the write buffer.
    private static long LogBatchBytesMax => Knob.Of(8 * 1024 * 1024, least: 256);

    // The log zeroes blocks ahead of the writer, and is notified after this many bytes.
    private static long PrepareBytes => Knob.Of(1024 * 1024, least: 2048);

    private readonly List<StorageAppend> _appends = [];
    private long _preparedAt;

    // The last commit index that was added, and the last entry that may be a change of members.
    private LogIndex _commit;
    private LogIndex _lastChange;

    // Whether the current batch needs a sync.
    private bool _mustSync;

    /// <summary>Whether the queued appends need a sync.</summary>
    internal bool HasSyncAhead => _appends.Exists(static append => append.MustSync);

    /// <summary>
    /// Whether the queued appends may commit a change of members. They must then be written before any member acts on
    /// it. Otherwise the last of two members could forget the removal of the other, and wait for its vote for ever.
    /// </summary>
    internal bool CommitsChange { get; private set; }

    /// <summary>Takes the state of the log at the start. Any of its uncommitted entries may be a change.</summary>
    internal void Begin(LogIndex commit, LogIndex last) => (_commit, _lastChange) = (commit, last);

    internal void Add(StorageAppend append)
    {
        Invariant.Check(_appends.Count == 0 || append.Id == _appends[^1].Id + 1, $"append {append.Id} is out of order");
        Invariant.Check(append.MustSync || (append.Entries.IsEmpty && append.Snapshot is null));
        Invariant.Check(append.Entries.IsEmpty || append.Entries.Span[0].Index > _commit, $"overwrites {_commit}");
        Invariant.Check(append.Snapshot is null || append.Snapshot.Metadata.Index > _commit);
        Invariant.Check((append.HardState?.Commit ?? _commit) >= _commit, $"the commit index falls below {_commit}");
        _appends.Add(append);
        foreach (ref readonly var entry in append.Entries.Span)
        {
            if (entry.Type != EntryType.Normal)
            {
                _lastChange = LogIndex.Max(_lastChange, entry.Index);
            }
        }

        if (append.HardState is { } state && state.Commit > _commit)
        {
            CommitsChange |= _commit < _lastChange;
            _commit = state.Commit;
        }
    }

    /// <summary>Writes the queued appends and returns the last one's id.</summary>
    internal ulong Persist()
    {
        Invariant.Check(_appends.Count > 0, $"a write has no appends");
        var lastId = _appends[^1].Id;
        for (var first = 0; first < _appends.Count;)
        {
            var end = Append(first);
            Failpoint.Hit("raftBeforeSave");
            WriteBatch();
            Failpoint.Hit("raftAfterSave");
            SendMessages(first, end);
            first = end;
        }

        _appends.Clear();
        CommitsChange = false;
        Prepare();
        return lastId;
    }

    /// <summary>Writes what may be written lazily: a commit index that nothing followed.</summary>
    internal void Flush() => log.Persist();

    // A new commit index alone stays in the buffer. It is written with the next entries, or when the log is flushed.
    private void WriteBatch()
    {
        if (!_mustSync && !CommitsChange)
        {
            return;
        }

        var began = time.GetTimestamp();
        if (CommitsChange)
        {
            log.Sync();
        }
        else
        {
            log.Persist();
        }

        var took = time.GetElapsedTime(began);
        syncSeconds.Observe(took.TotalSeconds);
        if (took > MemberLimits.SlowSync)
        {
            lines?.Log(
                RaftLogLevel.Warning,
                "slow fdatasync",
                new("took", took),
                new("expected-duration", MemberLimits.SlowSync));
        }

        _mustSync = false;
    }

    // Sends them together, so that the last of several acknowledgements to one leader is enough.
    private void SendMessages(int first, int end)
    {
        var messages = _appends[first].PeerMessages;
        for (var i = first + 1; i < end; i++)
        {
            var more = _appends[i].PeerMessages;
            messages = messages.Count == 0 ? more : more.Count == 0 ? messages : [.. messages, .. more];
        }

        Failpoint.Hit("raftBeforeFollowerSend", when: TestBuild.IsOn && messages.Count > 0);
        outbox?.Send(messages);
    }

    private int Append(int first)
    {
        var bytes = 0L;
        var next = first;
        while (next < _appends.Count && bytes < LogBatchBytesMax)
        {
            var append = _appends[next++];
            if (append.Snapshot is { } snapshot)
            {
                Save(snapshot, append.HardState);
                Invariant.Check(append.Entries.IsEmpty || append.Entries.Span[0].Index == snapshot.Metadata.Index.Next);
            }

            _mustSync |= append.MustSync;
            var entries = append.Entries.Span;

            // Go etcd's --force-new-cluster drops entries that the log does not mark as committed.
            var areCommitted = entries.Length > 0 && entries[^1].Term == status.SoleLeaderTerm;
            log.Append(append.HardState ?? default, entries, areCommitted);
            foreach (ref readonly var entry in entries)
            {
                bytes += entry.Data.Length;
            }
        }

        return next;
    }

    // A start uses a snapshot only if a commit index covers it, and the log writes its state after its entries. So the
    // snapshot gets a state of its own. Otherwise a torn write could leave the entries after it without the snapshot.
    private void Save(Snapshot snapshot, HardState? state)
    {
        Invariant.Check(state is not null, $"snapshot {snapshot.Metadata.Index} has not changed the commit index");
        Invariant.Check(state.Value.Commit >= snapshot.Metadata.Index, $"a snapshot is not committed");
        Failpoint.Hit("raftBeforeSaveSnap");
        saveSnapshot(snapshot);
        Failpoint.Hit("raftAfterSaveSnap");
        log.Append(state.Value with { Commit = snapshot.Metadata.Index }, []);
        log.Sync();
    }

    private void Prepare()
    {
        var offset = log.Offset;
        if (offset < _preparedAt || offset - _preparedAt > PrepareBytes)
        {
            _preparedAt = offset;
            prepareLog();
        }
    }
}
