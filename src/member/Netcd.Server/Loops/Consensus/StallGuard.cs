using Netcd.Base;
using Netcd.Server.Loops.Shared;
using Netcd.Server.Loops.Waiting;

namespace Netcd.Server.Loops.Consensus;

/// <summary>
/// Lets another thread expire reads while the raft loop hangs in a write to the disk. The loop does not touch its reads
/// during a write, and cannot end the write while the other thread holds the gate.
/// </summary>
internal sealed class StallGuard(LoopInbox<RaftInput> inbox, LinearizableReads reads, PendingTable pending)
{
    private readonly Lock _gate = new();
    private readonly List<RaftInput> _taken = [];

    // The number of writes begun, and that number at the last look. The loop changes it only between writes.
    private long _writes;
    private long _writesSeen = -1;
    private volatile bool _isWriting;

    internal bool IsWriting => _isWriting;

    /// <summary>
    /// Called when the raft loop begins to write. Others may use its reads until <see cref="EndWrite"/>.
    /// </summary>
    internal void BeginWrite()
    {
        Invariant.Check(!_isWriting, $"the raft loop begins a write inside another");
        _writes++;
        _isWriting = true;
    }

    internal void EndWrite()
    {
        lock (_gate)
        {
            _isWriting = false;
        }
    }

    /// <summary>
    /// If the loop is still in the write of the last call, does its work for reads: counts ticks and refuses reads that
    /// waited too long. Also drops posted proposals that have expired, so that a long stall does not fill the memory.
    /// Called at intervals, from any thread except the loop's.
    /// </summary>
    internal void ExpireReads()
    {
        lock (_gate)
        {
            if (!_isWriting)
            {
                return;
            }

            if (_writes == _writesSeen)
            {
                StandIn();
            }

            _writesSeen = _writes;
        }
    }

    /// <summary>Refuses all reads, after the loop has ended.</summary>
    internal void Close()
    {
        lock (_gate)
        {
            reads.Close();
        }
    }

    private void StandIn()
    {
        inbox.Take(MustNotWait, _taken);
        foreach (var input in _taken)
        {
            if (input.Kind == RaftInputKind.Tick)
            {
                reads.Tick();
            }
            else if (input.Kind == RaftInputKind.Read)
            {
                reads.Add(input.Reader);
            }
        }

        _taken.Clear();
    }

    private bool MustNotWait(RaftInput input) => input.Kind switch
    {
        RaftInputKind.Tick or RaftInputKind.Read => true,
        RaftInputKind.Proposal or RaftInputKind.LeaderProposal or RaftInputKind.ConfChangeProposal =>
            !pending.Contains(input.RequestId),
        _ => false,
    };
}
