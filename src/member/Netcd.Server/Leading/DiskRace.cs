using System.Numerics;
using Netcd.Base;
using Netcd.Raft;

namespace Netcd.Server.Leading;

/// <summary>
/// Times how long one entry takes at this member's disk, at a quorum and, as the leader, at each follower. That needs
/// no help from the others, so they may run etcd. Part of the raft loop. Times count election timeouts.
/// </summary>
internal sealed class DiskRace(RaftNode node, TimeProvider time, TimeSpan electionTimeout)
{
    // The disk stays slow if it has lost so many of the last races. One slow burst must not count.
    private const int Races = 20;
    private const int LostRacesMin = 18;
    private const double Spacing = 0.25;

    // A smaller difference is not worth an election.
    private readonly double _excessMin = TimeSpan.FromMilliseconds(5) / electionTimeout;
    private readonly Dictionary<MemberId, double> _took = [];
    private Term _term;
    private LogIndex _timed;
    private uint _lostRaces;

    // For other threads: whether the last race was not lost, and the start of one that this disk has not ended.
    private volatile bool _hasKeptUp;
    private long _runningSince = long.MaxValue;

    internal long TimedAt { get; private set; }

    /// <summary>How long this disk took in the last race that it has ended.</summary>
    internal double OwnTook { get; private set; }

    internal double? QuorumTook { get; private set; }

    internal bool StaysSlow => _term == node.Term && BitOperations.PopCount(_lostRaces << (32 - Races)) >= LostRacesMin;

    /// <summary>Thread safe.</summary>
    internal bool KeepsUp => _hasKeptUp && Age(Volatile.Read(ref _runningSince)) < LeadPolicy.KeepUpTime;

    internal double Age(long since) => since == long.MaxValue ? 0 : time.GetElapsedTime(since) / electionTimeout;

    internal double? Took(MemberId id) => _took.TryGetValue(id, out var took) ? took : null;

    /// <summary>Drops the current race. The next entry begins another.</summary>
    internal void Restart()
    {
        (_timed, QuorumTook, TimedAt) = (LogIndex.Zero, null, time.GetTimestamp());
        _took.Clear();
    }

    /// <summary>Called with each append, before it is written.</summary>
    internal void Appended(StorageAppend append)
    {
        if (_term != node.Term)
        {
            (_term, _lostRaces) = (node.Term, 0);
            Restart();
        }

        if (append.Entries.Span is [.., var last]
            && (_timed == LogIndex.Zero || (_runningSince == long.MaxValue && Age(TimedAt) >= Spacing)))
        {
            Restart();
            _timed = last.Index;
            Volatile.Write(ref _runningSince, Math.Min(_runningSince, TimedAt));
        }

        if (_timed > LogIndex.Zero && node.CommitIndex >= _timed)
        {
            QuorumTook ??= Age(TimedAt);
        }
    }

    /// <summary>Called when a member, also this one, has written entries.</summary>
    internal void Written(MemberId id, LogIndex last)
    {
        if (_timed == LogIndex.Zero || last < _timed || _took.ContainsKey(id))
        {
            return;
        }

        var took = _took[id] = Age(TimedAt);
        if (id == node.Id)
        {
            var isLost = took > LeadPolicy.SlowFactor * QuorumTook && took > QuorumTook + _excessMin;
            (OwnTook, _lostRaces) = (took, (_lostRaces << 1) | (isLost ? 1u : 0));
            _hasKeptUp = !isLost && took < LeadPolicy.KeepUpTime;
            Volatile.Write(ref _runningSince, long.MaxValue);
        }
    }
}
