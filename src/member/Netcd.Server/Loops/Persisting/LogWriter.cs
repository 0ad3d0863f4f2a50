using Netcd.Base;
using Netcd.Base.Metrics;
using Netcd.Base.Records;
using Netcd.Base.TestBuilds;
using Netcd.Disk.Background;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Shared;
using Netcd.Wal;

namespace Netcd.Server.Loops.Persisting;

/// <summary>
/// Makes appends durable. Many go into one write and one sync, and the messages that depend on them are sent only
/// afterwards. The log loop and the raft loop both call it, and <see cref="PendingWrites"/> lets only one at a time.
/// </summary>
/// <remarks>
/// A new commit index alone is written later, because a start takes it from the database, and Raft finds the rest
/// again. One that covers a change of members is synced before anybody acts on it. The only voter writes its commit
/// index behind the entries in the same write, because one copy is a quorum.
/// </remarks>
internal sealed class LogWriter(
    WriteAheadLog log,
    MemberStatus status,
    Action<Snapshot> saveSnapshot,
    PeerOutbox? outbox,
    Action prepareLog,
    TimeProvider time,
    Histogram syncSeconds,
    LogSyncs syncs,
    IMemberLog? lines = null)
{
    // If a batch has more bytes than this, it is written before more is added. This limits the write buffer.
    private static long LogBatchBytesMax => Knob.Of(8 * 1024 * 1024, least: 256);

    // The log zeroes blocks ahead of the writer, and is notified after this many bytes.
    private static long PrepareBytes => Knob.Of(1024 * 1024, least: 2048);

    private long _preparedAt;

    // A state whose commit index alone has changed. It is written with the next entries, or by Flush.
    private HardState? _state;

    /// <summary>Whether <see cref="Flush"/> has something to write.</summary>
    internal bool HasUnwrittenState => _state is not null;

    /// <summary>Notes that the next write will sync, so that the wait for its step counts as part of that.</summary>
    internal void ExpectSync() => syncs.Begin();

    /// <summary>Writes one batch from the beginning of the appends, and returns how many it has.</summary>
    /// <param name="appends">Consecutive appends.</param>
    /// <param name="syncsCommit">Whether a new commit index alone must be synced too.</param>
    internal int Write(ReadOnlySpan<StorageAppend> appends, bool syncsCommit)
    {
        Invariant.Check(!appends.IsEmpty, $"a write has no appends");
        var count = Append(appends, out var mustSync);
        Failpoint.Hit("raftBeforeSave");
        if (mustSync || syncsCommit)
        {
            WriteBatch(syncsCommit);
            Prepare();
        }

        Failpoint.Hit("raftAfterSave");
        SendMessages(appends[..count]);
        return count;
    }

    /// <summary>Writes a commit index that nothing followed, without a sync.</summary>
    internal void Flush()
    {
        AppendState();
        log.Persist();
    }

    private void WriteBatch(bool syncsCommit)
    {
        AppendState();
        var began = time.GetTimestamp();
        syncs.Begin();
        if (syncsCommit)
        {
            log.Sync();
        }
        else
        {
            log.Persist();
        }

        syncs.End();
        var took = time.GetElapsedTime(began);
        syncSeconds.Observe(took.TotalSeconds);
        if (took > MemberLimits.SlowSync)
        {
            lines?.Log(
                RaftLogLevel.Warning, "slow fdatasync", ("took", took), ("expected-duration", MemberLimits.SlowSync));
        }
    }

    // Sends them together, so that the last of several acknowledgements to one leader is enough.
    private void SendMessages(ReadOnlySpan<StorageAppend> appends)
    {
        var messages = appends[0].PeerMessages;
        if (appends.Length > 1)
        {
            List<Message> all = [];
            foreach (var append in appends)
            {
                all.AddRange(append.PeerMessages);
            }

            messages = all;
        }

        Failpoint.Hit("raftBeforeFollowerSend", when: TestBuild.IsOn && messages.Count > 0);
        outbox?.Send(messages);
    }

    // Without a sync ahead it does not touch the log, whose lock is held while a snapshot's record is synced.
    private int Append(ReadOnlySpan<StorageAppend> appends, out bool mustSync)
    {
        var (count, bytes) = (0, 0L);
        mustSync = false;
        while (count < appends.Length && bytes < LogBatchBytesMax)
        {
            var append = appends[count++];
            if (append.Snapshot is { } snapshot)
            {
                AppendState();
                Save(snapshot, append.HardState);
                Invariant.Check(append.Entries.IsEmpty || append.Entries.Span[0].Index == snapshot.Metadata.Index.Next);
            }

            _state = append.HardState ?? _state;
            if (append.MustSync)
            {
                mustSync = true;
                var entries = append.Entries.Span;

                // Go etcd's --force-new-cluster drops entries that the log does not mark as committed.
                var areCommitted = entries.Length > 0 && entries[^1].Term == status.SoleLeaderTerm;
                log.Append(_state ?? default, entries, areCommitted);
                _state = null;
                foreach (ref readonly var entry in entries)
                {
                    bytes += entry.Data.Length;
                }
            }
        }

        return count;
    }

    private void AppendState()
    {
        if (_state is { } state)
        {
            log.Append(state, []);
            _state = null;
        }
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
