using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Raft;
using Netcd.Server.Shared;

namespace Netcd.Server.Changes;

/// <summary>
/// Makes a leader hand over if its disk hangs, or stays far slower than those of its followers. It only compares how
/// long the same entry takes here and at the others, so it works with followers that run etcd, and does nothing if all
/// disks are slow (ADR 24). Part of the raft loop.
/// </summary>
internal sealed class SlowDiskHandOver(
    RaftNode node, MemberStatus status, TimeProvider time, TimeSpan electionTimeout, IMemberLog? log)
{
    // With equal disks an entry takes at most twice as long at one member, which has just begun another sync.
    private const int SlowFactor = 4;
    private const int SlowPercentMin = 90;

    // A verdict needs so many timed entries, of which an election timeout has at most a few.
    private const int SamplesMin = 20;
    private const int SamplesInTimeoutMax = 4;
    private const int DoublingsMax = 6;

    // The times below count election timeouts. The first is a little less than followers wait for a silent leader.
    private const double HungTimeouts = 0.8;
    private const double HungAgainTimeouts = 1.5;
    private const int ForgottenTimeouts = 7200;

    // A transfer is given up after one election timeout, and clients get the rest of this time.
    private const double RetryTimeouts = 1.5;

    // A smaller difference is not worth an election.
    private static readonly TimeSpan SlowExcessMin = TimeSpan.FromMilliseconds(5);

    private Term _term;

    // The last entry that was timed, and how long a quorum of the followers took if it was first.
    private Probe _sample;
    private bool _isTiming;
    private TimeSpan? _followersTook;
    private (int Samples, int Slow) _window;

    // The last entry that was proposed to try the followers' disks during a long write.
    private Probe _trial;
    private TimeSpan? _trialTook;

    // The receiver of the last attempt in this term.
    private MemberId _target;

    // Each change of leader extends all leases. So a member that has handed over lately needs more evidence.
    private int EarlierTerms => status.SlowDisk is var record && HavePassed(ForgottenTimeouts, record.At) ? 0
        : record.Terms - (_target.IsNone ? 0 : 1);

    /// <summary>Called with each of the leader's appends, before it is written.</summary>
    internal void Appended(StorageAppend append)
    {
        if (_term != node.Term)
        {
            (_term, _sample, _isTiming, _window) = (node.Term, default, false, default);
            (_trial, _target) = (default, MemberId.None);
        }

        // A commit beyond this member's durable entries means that a quorum of the others has them.
        if (_isTiming && node.CommitIndex >= _sample.Index)
        {
            _followersTook ??= time.GetElapsedTime(_sample.Since);
        }
        else if (!_isTiming && status.SoleLeaderTerm == Term.Zero && append.Entries.Span is [.., var last]
            && HavePassed(1.0 / SamplesInTimeoutMax, _sample.Since))
        {
            (_sample, _isTiming, _followersTook) = (new Probe(last.Index, time.GetTimestamp()), true, null);
        }
    }

    /// <summary>Called when appends have become durable.</summary>
    internal void Written()
    {
        if (_isTiming && node.DurableIndex >= _sample.Index)
        {
            var took = time.GetElapsedTime(_sample.Since);
            _window.Samples++;
            _window.Slow += took > SlowFactor * _followersTook && took > _followersTook + SlowExcessMin ? 1 : 0;
            _isTiming = false;
        }
    }

    /// <param name="busySince">Since when the log loop has completed none of its work; null if it has none.</param>
    internal void Tick(long? busySince)
    {
        if (node.Role != RaftRole.Leader || node.Term != _term
            || (!_target.IsNone && !HavePassed(RetryTimeouts, status.SlowDisk.At)))
        {
            return;
        }

        if (busySince is { } since && IsHung(since))
        {
            HandOver("the disk of the leader hangs; transferring leadership");
        }
        else if (StaysSlow())
        {
            HandOver("the disk of the leader is far slower than those of its followers; transferring leadership");
        }
    }

    // Disks that share their storage stall together, and a follower may only have finished just in time. So it must
    // write one more entry, which is proposed in the middle of the stall. One follower is enough, because the others
    // may be waiting for a snapshot from this disk.
    private bool IsHung(long since)
    {
        var (stalled, matched) = (time.GetElapsedTime(since), node.FurthestVoter().Match);
        var limit = (EarlierTerms > 0 ? HungAgainTimeouts : HungTimeouts) * electionTimeout;
        if (stalled < limit / 2 || matched <= node.DurableIndex)
        {
            return false;
        }

        var isTried = _trial.Index > node.DurableIndex && _trial.Since > since;
        if (isTried && matched >= _trial.Index)
        {
            _trialTook ??= time.GetElapsedTime(_trial.Since);
            if (stalled > SlowFactor * _trialTook)
            {
                return stalled >= limit;
            }
        }

        // The followers may recover from a slow trial. But the write of a trial must not cause the next, for ever.
        var isDue = isTried ? _trialTook > electionTimeout / 2 : node.LastIndex > _trial.Index;
        if (isDue && node.Propose(ReadOnlyMemory<byte>.Empty) == StepResult.Accepted)
        {
            (_trial, _trialTook) = (new Probe(node.LastIndex, time.GetTimestamp()), null);
        }

        return false;
    }

    private bool StaysSlow()
    {
        var (samples, slow) = _window;
        if (samples < SamplesMin << Math.Min(EarlierTerms, DoublingsMax))
        {
            return false;
        }

        _window = default;
        return 100 * slow >= SlowPercentMin * samples;
    }

    private void HandOver(string reason)
    {
        var (target, match) = node.FurthestVoter(except: _target);
        if (match < node.CommitIndex || target.IsNone)
        {
            (target, _) = node.FurthestVoter();
        }

        status.SlowDisk = new SlowDiskRecord(status.SlowDisk.Attempts + 1, EarlierTerms + 1, time.GetTimestamp());
        _target = target;
        log?.Log(RaftLogLevel.Warning, reason, new("local-member-id", node.Id), new("transferee-member-id", target));
        node.TransferLeader(target);
    }

    private bool HavePassed(double timeouts, long since) => time.GetElapsedTime(since) >= timeouts * electionTimeout;

    [StructLayout(LayoutKind.Auto)]
    private readonly record struct Probe(LogIndex Index, long Since);
}
