using Netcd.Base.Metrics;
using Netcd.Base.Records;
using Netcd.Raft;
using Netcd.Server.Peers;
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
    private const long BatchBytesMax = 8 * 1024 * 1024;

    // The log zeroes blocks ahead of the writer, and is notified after this many bytes.
    private const long PrepareBytes = 1024 * 1024;

    private readonly List<StorageAppend> _appends = [];
    private long _preparedAt;

    // The state of the current batch.
    private bool _hasSnapshot;
    private bool _mustSync;

    /// <summary>Whether the queued appends need a sync.</summary>
    internal bool HasSyncAhead => _appends.Exists(static append => append.MustSync);

    internal void Add(StorageAppend append) => _appends.Add(append);

    /// <summary>Writes the queued appends and returns the last one's id; false if the queue was empty.</summary>
    internal bool TryPersist(out ulong lastId)
    {
        lastId = 0;
        if (_appends.Count == 0)
        {
            return false;
        }

        lastId = _appends[^1].Id;
        for (var first = 0; first < _appends.Count;)
        {
            var end = Append(first);
            WriteBatch();
            SendMessages(first, end);
            first = end;
        }

        _appends.Clear();
        Prepare();
        return true;
    }

    /// <summary>Writes what may be written lazily: a commit index that nothing followed.</summary>
    internal void Flush() => log.Persist();

    // A new commit index alone stays in the buffer. It is written with the next entries, or when the log is flushed.
    private void WriteBatch()
    {
        if (!_mustSync)
        {
            return;
        }

        var began = time.GetTimestamp();
        if (_hasSnapshot)
        {
            // The snapshot's record needs a commit index that covers it, and the database is about to change.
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

        _hasSnapshot = false;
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

        outbox?.Send(messages);
    }

    private int Append(int first)
    {
        var bytes = 0L;
        var next = first;
        while (next < _appends.Count && bytes < BatchBytesMax)
        {
            var append = _appends[next++];
            if (append.Snapshot is { } snapshot)
            {
                saveSnapshot(snapshot);
                _hasSnapshot = true;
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
