using System.Numerics;
using Netcd.Base;
using Netcd.Raft;

namespace Netcd.Server.Loops.Leading;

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
    private long _keepsUpUntil = long.MinValue;

    internal long TimedAt { get; private set; }

    internal double? QuorumTook { get; private set; }

    internal bool StaysSlow => BitOperations.PopCount(_lostRaces << (32 - Races)) >= LostRacesMin;

    /// <summary>Whether this disk did well in the last two races, and is not late now. Thread safe.</summary>
    internal bool KeepsUp => time.GetTimestamp() < Volatile.Read(ref _keepsUpUntil);

    internal double Age(long since) => time.GetElapsedTime(since) / electionTimeout;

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
        if (append.Entries.Span is [.., var last] && (_term != node.Term || _timed == LogIndex.Zero
            || (_took.ContainsKey(node.Id) && Age(TimedAt) >= Spacing)))
        {
            Restart();
            (_timed, _term) = (last.Index, node.Term);
            var due = TimedAt + (long)(LeadPolicy.KeepUpTime * electionTimeout.TotalSeconds * time.TimestampFrequency);
            Volatile.Write(ref _keepsUpUntil, Math.Min(_keepsUpUntil, due));
        }

        QuorumTook ??= _timed > LogIndex.Zero && node.CommitIndex >= _timed ? Age(TimedAt) : null;
    }

    /// <summary>Called when a member, also this one, has written entries.</summary>
    internal void Written(MemberId id, LogIndex last)
    {
        if (_timed > LogIndex.Zero && last >= _timed && !_took.ContainsKey(id)
            && (_took[id] = Age(TimedAt)) is var took && id == node.Id)
        {
            var isLost = took > LeadPolicy.SlowFactor * QuorumTook && took > QuorumTook + _excessMin;
            _lostRaces = (_lostRaces << 1) | (isLost ? 1u : 0);
            var keepsUp = (_lostRaces & 0b11) == 0 && took < LeadPolicy.KeepUpTime;
            Volatile.Write(ref _keepsUpUntil, keepsUp ? long.MaxValue : long.MinValue);
        }
    }
}
