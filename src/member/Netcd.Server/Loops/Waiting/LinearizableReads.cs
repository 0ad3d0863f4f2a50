using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Raft;

namespace Netcd.Server.Loops.Waiting;

/// <summary>
/// Linearizable reads. A read index round serves all reads that arrived before it began. Several rounds may be in
/// flight, and an answer also serves the earlier ones. Raft may lose a round, so it is repeated with another id. Used
/// by the raft loop, or by the thread that <c>StallGuard</c> admits.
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
    // Unanswered rounds, and the reads with and without a round; all oldest first.
    private readonly List<Round> _rounds = [];
    private readonly List<Read> _asked = [];
    private readonly List<Read> _gathering = [];

    // Reads that wait for the end of a stall, oldest first.
    private readonly List<Read> _held = [];
    private bool _isStalled;
    private ulong _lastRound;
    private ulong _ticks;

    // The tick of the last progress: a first round, an answer, or a repetition.
    private ulong _askedAt;

    // Without a leader, further rounds would only be dropped.
    private bool _hasLeader;

    // How many reads the next round should have, and how often the loop may still sleep to wait for them.
    private int _wanted;
    private int _restsLeft;
    private bool _answered;

    private bool IsGathering => _restsLeft > 0 && _gathering.Count < _wanted;

    // How long the next round must still wait, while others are in flight.
    private TimeSpan SpacingLeft
    {
        get
        {
            var now = time.GetTimestamp();
            var share = time.GetElapsedTime(_rounds[0].Began, _rounds[^1].Began) / MemberLimits.ReadRoundSpacingDivisor;
            var spacing = share > MemberLimits.ReadRoundSpacing ? share : MemberLimits.ReadRoundSpacing;
            return spacing - time.GetElapsedTime(_rounds[^1].Began, now);
        }
    }

    internal void Add(IReadWaiter waiter) =>
        (_isStalled && NeedsStore(waiter) ? _held : _gathering).Add(new Read(waiter, _ticks, _lastRound + 1));

    /// <summary>
    /// While writes stall, new reads wait, and may time out. Health checks are such reads. Requests that only confirm
    /// the leader go on.
    /// </summary>
    internal void SetStalled(bool isStalled)
    {
        _isStalled = isStalled;
        if (!isStalled && _held.Count > 0)
        {
            _gathering.InsertRange(0, _held.Select(read => read with { FirstRound = _lastRound + 1 }));
            _held.Clear();
        }
    }

    /// <summary>
    /// What the raft loop waits for if it has nothing to do except reads: the number of further reads, and the maximum
    /// time in milliseconds. Then it begins a round.
    /// </summary>
    internal (int Reads, int Patience) NextTurn()
    {
        if (_rounds.Count > 0 && !_hasLeader)
        {
            // A message or a tick wakes the loop.
            return (int.MaxValue, Timeout.Infinite);
        }

        if (IsGathering)
        {
            _restsLeft--;
            return (_wanted - _gathering.Count, MemberLimits.ReadGatheringMilliseconds);
        }

        if (_gathering.Count == 0)
        {
            return (1, Timeout.Infinite);
        }

        return _rounds.Count > 0 && SpacingLeft is { Ticks: > 0 } left
            ? (int.MaxValue, (int)Math.Ceiling(left.TotalMilliseconds))
            : (0, 0);
    }

    /// <summary>Ends the wait for more reads, so that a round begins with those that are there.</summary>
    internal void EndGathering() => _restsLeft = 0;

    /// <summary>Begins a round if new reads are due, or earlier ones have had no answer for too long.</summary>
    internal void Ask(RaftNode node)
    {
        _hasLeader = !node.Leader.IsNone;
        if (_rounds.Count > 0 && _ticks - _askedAt >= retryTicks)
        {
            log?.Log(
                RaftLogLevel.Warning,
                "waiting for ReadIndex response took too long, retrying",
                ("sent-request-id", _rounds[^1].Id),
                ("retry-timeout", retryTicks * tickInterval));
            _askedAt = _ticks;
            Send(node);
        }
        else if (_rounds.Count == 0 && (_asked.Count > 0 || (_gathering.Count > 0 && !IsGathering)))
        {
            _askedAt = _ticks;
            Send(node);
        }
        else if (_gathering.Count > 0 && !IsGathering && _hasLeader && SpacingLeft <= TimeSpan.Zero)
        {
            Send(node);
        }
    }

    /// <summary>Handles the confirmation of a round: its reads now wait until the index is applied.</summary>
    internal void Answer(ulong id, LogIndex index)
    {
        var position = PositionOf(id);
        if (position < 0)
        {
            return;
        }

        Watch(index);
        var count = CountServedBy(_rounds[position].Number);
        var waiting = count + _gathering.Count;
        if (waiting >= MemberLimits.ReadersGatheredMin)
        {
            _wanted = waiting * 3 / 4;
            _restsLeft = MemberLimits.ReadGatheringRests;
        }

        for (var i = 0; i < count; i++)
        {
            var waiter = _asked[i].Waiter;
            if (!NeedsStore(waiter) || !applied.TryAdd(index, waiter))
            {
                waiter.Ready();
                _answered = true;
            }
        }

        _asked.RemoveRange(0, count);
        _rounds.RemoveRange(0, _asked.Count == 0 ? _rounds.Count : position + 1);
        _askedAt = _ticks;
    }

    /// <summary>
    /// Handles a new leader, which does not answer the rounds sent to the old one. As in etcd, the reads of the oldest
    /// round are refused, and the later ones are asked for again.
    /// </summary>
    internal void LeaderChanged(MemberId before)
    {
        _rounds.Clear();
        if (before.IsNone || _asked.Count == 0)
        {
            return;
        }

        metrics.ReadIndexesFailed.Increment();
        var count = CountServedBy(_asked[0].FirstRound);
        for (var i = 0; i < count; i++)
        {
            _asked[i].Waiter.Refused(Refusal.LeaderChanged);
            _answered = true;
        }

        _asked.RemoveRange(0, count);
    }

    /// <summary>Counts a tick and refuses reads that have waited too long, or whose clients are gone.</summary>
    internal void Tick()
    {
        _ticks++;
        var asked = _asked.Count + _held.Count;
        Expire(_asked);
        Expire(_held);
        Expire(_gathering);
        if (_asked.Count + _held.Count < asked)
        {
            metrics.ReadIndexesSlow.Increment();
            log?.Log(
                RaftLogLevel.Warning,
                "timed out waiting for read index response (local node might have slow network)",
                ("timeout", timeoutTicks * tickInterval));
        }

        DropAbandoned(_asked);
        DropAbandoned(_held);
        DropAbandoned(_gathering);
        while (_rounds.Count > 0 && (_asked.Count == 0 || _rounds[0].Number < _asked[0].FirstRound))
        {
            _rounds.RemoveAt(0);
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
        foreach (var (waiter, _, _) in _asked.Concat(_held).Concat(_gathering))
        {
            waiter.Refused(Refusal.Stopped);
        }

        _asked.Clear();
        _held.Clear();
        _gathering.Clear();
    }

    private static bool NeedsStore(IReadWaiter waiter) => waiter is not TaskReadWaiter { WaitsForApplier: false };

    // Added before the round's reads, so that it is notified when they are.
    private void Watch(LogIndex index)
    {
        if (log is not null)
        {
            var round = new ReadRound(time, log, _rounds[0].Began, time.GetTimestamp(), index, applied.Applied);
            if (!applied.TryAdd(index, round))
            {
                round.Ready();
            }
        }
    }

    private void Expire(List<Read> reads)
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
    private void DropAbandoned(List<Read> reads)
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

    private int PositionOf(ulong id)
    {
        var position = _rounds.Count - 1;
        while (position >= 0 && _rounds[position].Id != id)
        {
            position--;
        }

        return position;
    }

    private int CountServedBy(ulong round)
    {
        var count = 0;
        while (count < _asked.Count && _asked[count].FirstRound <= round)
        {
            count++;
        }

        return count;
    }

    private void Send(RaftNode node)
    {
        _asked.AddRange(_gathering);
        _gathering.Clear();
        _restsLeft = 0;
        var round = new Round(ids.Next(), ++_lastRound, time.GetTimestamp());
        var context = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(context, round.Id);
        _rounds.Add(round);
        node.ReadIndex(context);
    }

    /// <param name="Waiter">Who waits.</param>
    /// <param name="Started">The tick of its arrival.</param>
    /// <param name="FirstRound">The number of the first round that begins after it.</param>
    private readonly record struct Read(IReadWaiter Waiter, ulong Started, ulong FirstRound);

    /// <param name="Id">What Raft knows it by.</param>
    /// <param name="Number">Counts the rounds.</param>
    /// <param name="Began">A timestamp, which only spaces the rounds.</param>
    [StructLayout(LayoutKind.Auto)]
    private readonly record struct Round(ulong Id, ulong Number, long Began);
}
