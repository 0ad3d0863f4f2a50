using System.Runtime.InteropServices;
using Netcd.Raft;
using Netcd.Scheduling;
using Netcd.Server.Loops.Shared;

namespace Netcd.Server.Loops.Persisting;

/// <summary>
/// Writes the log while the raft loop goes on (ADR 5). Whatever arrives during a sync is the next batch. It completes
/// its work in order, so a count tells the raft loop what is durable.
/// </summary>
/// <remarks>
/// A leader sends entries before it has written them, but counts its own copy only after the sync. Votes and
/// acknowledgements leave after the sync, and nothing unsynced is applied. The end of a write does not always wake the
/// raft loop: that loop says before it sleeps whether it could use the write, and otherwise collects it with its next
/// input.
/// </remarks>
internal sealed class LogLoop : ILoop
{
    // Null stands for a flush, which is posted only while the loop has no other work.
    private readonly LoopInbox<StorageAppend?> _inbox = new();
    private readonly LogWriter _writer;
    private readonly LoopInbox<RaftInput> _raft;
    private List<StorageAppend?> _work = [];
    private int _next;
    private long _completed;
    private volatile bool _hasFailed;
    private volatile Interest _interest;

    internal LogLoop(LogWriter writer, LoopInbox<RaftInput> raft, IRuntime runtime, Action<Exception> failed)
    {
        (_writer, _raft) = (writer, raft);
        _inbox.Owner = runtime.NewLoop("log writer", this, failure =>
        {
            failed(failure);
            _hasFailed = true;
            raft.Owner.Wake();
        });
    }

    /// <summary>How soon the raft loop must hear of a completed write.</summary>
    internal enum Interest
    {
        /// <summary>With its next input. Waking it would only cost time.</summary>
        Later,

        /// <summary>At once, because it could then commit, apply or propose.</summary>
        Now,

        /// <summary>At once, and it does not look at its inbox until then.</summary>
        StandsStill,
    }

    internal ILoopDriver Driver => _inbox.Owner;

    internal string State => _inbox.State;

    /// <summary>The number of posts that are carried out.</summary>
    internal long Completed => Volatile.Read(ref _completed);

    /// <summary>Whether the loop has ended, and its work will never be completed.</summary>
    internal bool HasFailed => _hasFailed;

    /// <summary>Posts an append, or null for <see cref="LogWriter.Flush"/>. False if the member stops.</summary>
    internal bool Post(StorageAppend? append) => _inbox.Post(append);

    /// <summary>Called by the raft loop before it sleeps. It must look at <see cref="Completed"/> afterwards.</summary>
    internal void Note(Interest interest)
    {
        if (interest != _interest)
        {
            Interlocked.Exchange(ref _interest, interest);
        }
    }

    /// <summary>Refuses further work. The loop ends after the work that it has.</summary>
    internal void Close() => _inbox.Close();

    public NextStep Step()
    {
        if (_next < _work.Count)
        {
            Complete(Write());
        }

        if (_next == _work.Count)
        {
            _work.Clear();
            _next = 0;
            if (!_inbox.TryTakeAll(ref _work, out var rest))
            {
                return rest;
            }
        }

        var first = _work.FindIndex(_next, static append => append?.MustSync != false);
        if (first >= 0 && _work[first] is not null)
        {
            _writer.ExpectSync();
        }

        return first >= 0 ? NextStep.Disk : NextStep.Again;
    }

    private int Write()
    {
        if (_work[_next] is null)
        {
            _writer.Flush();
            return 1;
        }

        // Only the first can be null.
        return _writer.Write(CollectionsMarshal.AsSpan(_work)[_next..]!, syncsCommit: false);
    }

    private void Complete(int count)
    {
        _next += count;
        Interlocked.Add(ref _completed, count);
        var isAsleep = _raft.PostQuietly(RaftInput.Written);
        if (_interest == Interest.StandsStill)
        {
            _raft.Owner.Wake();
        }
        else if (isAsleep && _interest == Interest.Now)
        {
            _raft.Wake();
        }
    }
}
