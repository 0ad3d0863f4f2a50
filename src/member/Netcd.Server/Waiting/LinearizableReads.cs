using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Raft;
using Netcd.Server.Loops;
using Netcd.Server.SlowRequests;

namespace Netcd.Server.Waiting;

/// <summary>
/// Linearizable reads. One read index round serves all reads that are waiting when it begins; later ones are collected
/// for the next round. Raft may lose a round, so it is repeated with another id. Used by the raft loop, or by the
/// thread that <see cref="StallGuard"/> admits.
/// </summary>
/// <remarks>
/// A round costs the three members of a cluster a hundred microseconds, however many reads it has. With many readers, a
/// round should therefore include most of them. After a round, the next one waits until three quarters of the reads
/// seen before are waiting again, but for no more than about a millisecond. With this, a thousand clients that read
/// from a follower cost 0.6 s of CPU for 100k reads instead of 1.0 s, at 1.5 times the rate (bench/run compare).
/// </remarks>
internal sealed class LinearizableReads(
    RequestIds ids,
    AppliedWaiters applied,
    ulong retryTicks,
    ulong timeoutTicks,
    MemberMetrics metrics,
    TimeProvider time,
    TimeSpan tickInterval = default,
    IMemberLog? log = null)
{
    private readonly List<ulong> _rounds = [];
    private List<(IReadWaiter Waiter, ulong Started)> _asked = [];
    private List<(IReadWaiter Waiter, ulong Started)> _gathering = [];
    private ulong _ticks;
    private ulong _askedAt;

    // Timestamp of the beginning of the round.
    private long _started;

    // How many reads the next round should have, and how often the loop may still sleep to wait for them.
    private int _wanted;
    private int _restsLeft;
    private bool _answered;

    private bool IsGathering => _restsLeft > 0 && _gathering.Count < _wanted;

    internal void Add(IReadWaiter waiter) => _gathering.Add((waiter, _ticks));

    /// <summary>
    /// What the raft loop waits for if it has nothing to do except reads: the number of further reads, and the maximum
    /// time in milliseconds. Then it begins a round.
    /// </summary>
    internal (int Reads, int Patience) NextTurn()
    {
        if (_asked.Count > 0)
        {
            // The answer to the round, or a tick, wakes the loop.
            return (int.MaxValue, Timeout.Infinite);
        }

        if (IsGathering)
        {
            _restsLeft--;
            return (_wanted - _gathering.Count, MemberLimits.ReadGatheringMilliseconds);
        }

        return _gathering.Count > 0 ? (0, 0) : (1, Timeout.Infinite);
    }

    /// <summary>Ends the wait for more reads, so that a round begins with those that are there.</summary>
    internal void EndGathering() => _restsLeft = 0;

    /// <summary>Begins a round if there is none and reads are waiting.</summary>
    internal void Ask(RaftNode node)
    {
        if (_asked.Count == 0 && _gathering.Count > 0 && !IsGathering)
        {
            (_asked, _gathering) = (_gathering, _asked);
            _restsLeft = 0;
            _started = time.GetTimestamp();
            Send(node);
        }
        else if (_asked.Count > 0 && (_rounds.Count == 0 || _ticks - _askedAt >= retryTicks))
        {
            Send(node);
        }
    }

    /// <summary>Handles the confirmation of a round: its reads now wait until the index is applied.</summary>
    internal void Answer(ulong round, LogIndex index)
    {
        if (!_rounds.Contains(round))
        {
            return;
        }

        Watch(index);
        var waiting = _asked.Count + _gathering.Count;
        if (waiting >= MemberLimits.ReadersGatheredMin)
        {
            _wanted = waiting * 3 / 4;
            _restsLeft = MemberLimits.ReadGatheringRests;
        }

        foreach (var (waiter, _) in _asked)
        {
            if (waiter is TaskReadWaiter { WaitsForApplier: false } || !applied.TryAdd(index, waiter))
            {
                waiter.Ready();
                _answered = true;
            }
        }

        _asked.Clear();
        _rounds.Clear();
    }

    /// <summary>Handles a new leader, which does not answer the rounds sent to the old one.</summary>
    internal void LeaderChanged(MemberId before)
    {
        _rounds.Clear();
        if (before.IsNone || _asked.Count == 0)
        {
            return;
        }

        metrics.ReadIndexesFailed.Increment();
        foreach (var (waiter, _) in _asked)
        {
            waiter.Refused(Refusal.LeaderChanged);
            _answered = true;
        }

        _asked.Clear();
    }

    /// <summary>Counts a tick and refuses reads that have waited too long, or whose clients are gone.</summary>
    internal void Tick()
    {
        _ticks++;
        var asked = _asked.Count;
        Expire(_asked);
        Expire(_gathering);
        if (_asked.Count < asked)
        {
            metrics.ReadIndexesSlow.Increment();
            log?.Log(
                RaftLogLevel.Warning,
                "timed out waiting for read index response (local node might have slow network)",
                new KeyValuePair<string, object?>("timeout", timeoutTicks * tickInterval));
        }

        DropAbandoned(_asked);
        DropAbandoned(_gathering);
        if (_asked.Count == 0)
        {
            _rounds.Clear();
        }
    }

    /// <summary>Whether a waiter was called since the last call of this.</summary>
    internal bool TakeAnswered()
    {
        var answered = _answered;
        _answered = false;
        return answered;
    }

    /// <summary>Refuses all reads at the end.</summary>
    internal void Close()
    {
        foreach (var (waiter, _) in _asked.Concat(_gathering))
        {
            waiter.Refused(Refusal.Stopped);
        }

        _asked.Clear();
        _gathering.Clear();
    }

    // Added before the round's reads, so that it is notified when they are.
    private void Watch(LogIndex index)
    {
        if (log is not null)
        {
            var round = new ReadRound(time, log, _started, time.GetTimestamp(), index, applied.Applied);
            if (!applied.TryAdd(index, round))
            {
                round.Ready();
            }
        }
    }

    private void Expire(List<(IReadWaiter Waiter, ulong Started)> reads)
    {
        // The oldest are first.
        var count = 0;
        for (; count < reads.Count && _ticks - reads[count].Started >= timeoutTicks; count++)
        {
            reads[count].Waiter.Refused(Refusal.Timeout);
            _answered = true;
        }

        reads.RemoveRange(0, count);
    }

    // Without a quorum, a client with short deadlines would otherwise pile up reads, which would all run when the
    // quorum is back. The oldest stays, so that a round still times out and is counted.
    private void DropAbandoned(List<(IReadWaiter Waiter, ulong Started)> reads)
    {
        var kept = Math.Min(1, reads.Count);
        for (var i = kept; i < reads.Count; i++)
        {
            if (reads[i].Waiter.IsAbandoned)
            {
                reads[i].Waiter.Refused(Refusal.Canceled);
                _answered = true;
            }
            else
            {
                reads[kept++] = reads[i];
            }
        }

        reads.RemoveRange(kept, reads.Count - kept);
    }

    private void Send(RaftNode node)
    {
        if (_rounds.Count > 0)
        {
            log?.Log(
                RaftLogLevel.Warning,
                "waiting for ReadIndex response took too long, retrying",
                new("sent-request-id", _rounds[^1]),
                new("retry-timeout", retryTicks * tickInterval));
        }

        var round = ids.Next();
        var context = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(context, round);
        _rounds.Add(round);
        _askedAt = _ticks;
        node.ReadIndex(context);
    }
}
