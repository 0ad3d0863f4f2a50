using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Raft;
using Netcd.Server.Shared;

namespace Netcd.Server.Changes;

/// <summary>
/// Makes a leader hand over if its disk hangs, or stays far slower than those of its followers. It only compares how
/// long the same entry takes here and at a quorum of the others, so it works with followers that run etcd, and does
/// nothing if all disks are slow (ADR 24). Part of the raft loop.
/// </summary>
internal sealed class SlowDiskHandOver(
    RaftNode node, MemberStatus status, TimeProvider time, TimeSpan electionTimeout, IMemberLog? log)
{
    // With equal disks an entry takes at most twice as long at one member, which has just begun another sync.
    private const int SlowFactor = 4;
    private const int SlowPercentMin = 90;
    private const int SamplesMin = 8;
    private const int WindowTimeouts = 5;
    private const int WindowDoublingsMax = 8;

    // A transfer is given up after one election timeout, and clients get the rest of this time.
    private const double RetryTimeouts = 1.5;

    // A smaller difference is not worth an election.
    private static readonly TimeSpan SlowExcessMin = TimeSpan.FromMilliseconds(5);

    // A little less than the followers would wait for a silent leader.
    private readonly TimeSpan _hung = electionTimeout * 0.8;

    private Term _term;

    // The entry that is being timed, and how long the followers took if they were first.
    private Probe? _sample;
    private TimeSpan? _followersTook;
    private (long Since, int Samples, int Slow) _window;
    private int _doublings;

    // The last entry that was proposed to try the followers' disks during a long write.
    private Probe _trial;
    private TimeSpan? _trialTook;

    private (MemberId Target, long At)? _attempt;

    /// <summary>Called with each of the leader's appends, before it is written.</summary>
    internal void Appended(StorageAppend append)
    {
        if (_term != node.Term)
        {
            (_term, _sample, _trial, _attempt) = (node.Term, null, default, null);
            _window = (time.GetTimestamp(), 0, 0);
        }

        if (_sample is { } sample)
        {
            _followersTook ??= TimeAtFollowers(sample);
        }
        else if (append.Entries.Span is [.., var last] && status.SoleLeaderTerm == Term.Zero)
        {
            (_sample, _followersTook) = (new Probe(last.Index, time.GetTimestamp()), null);
        }

        _trialTook ??= TimeAtFollowers(_trial);
    }

    /// <summary>Called when appends have become durable.</summary>
    internal void Written()
    {
        if (_sample is { } sample && node.DurableIndex >= sample.Index)
        {
            var took = time.GetElapsedTime(sample.Since);
            _window.Samples++;
            _window.Slow += took > SlowFactor * _followersTook && took > _followersTook + SlowExcessMin ? 1 : 0;
            _sample = null;
        }
    }

    /// <param name="busySince">Since when the log loop has completed none of its work; null if it has none.</param>
    internal void Tick(long? busySince)
    {
        if (node.Role != RaftRole.Leader || node.Term != _term
            || (_attempt is var (_, at) && time.GetElapsedTime(at) < RetryTimeouts * electionTimeout))
        {
            return;
        }

        if (busySince is { } since && IsHung(since))
        {
            HandOver("the disk of the leader hangs; transferring leadership");
        }
        else if (StaysSlow())
        {
            _doublings = Math.Min(_doublings + 1, WindowDoublingsMax);
            HandOver("the disk of the leader is far slower than those of its followers; transferring leadership");
        }
    }

    // A commit beyond this member's durable entries means that a quorum of the others has them.
    private TimeSpan? TimeAtFollowers(Probe probe) => node.CommitIndex >= probe.Index && node.DurableIndex < probe.Index
        ? time.GetElapsedTime(probe.Since)
        : null;

    // Disks that share their storage stall together, and the followers may only have finished just in time. So they
    // must write one more entry, which is proposed in the middle of the stall.
    private bool IsHung(long since)
    {
        var stalled = time.GetElapsedTime(since);
        if (stalled < _hung / 2 || node.CommitIndex <= node.DurableIndex)
        {
            return false;
        }

        var isTried = _trial.Index > node.DurableIndex && _trial.Since > since;
        if (isTried && stalled > SlowFactor * _trialTook)
        {
            return stalled >= _hung;
        }

        // The followers may recover from a slow trial. But the write of a trial must not cause the next, for ever.
        var isDue = isTried ? _trialTook > _hung / SlowFactor : node.LastIndex > _trial.Index;
        if (isDue && node.Propose(ReadOnlyMemory<byte>.Empty) == StepResult.Accepted)
        {
            (_trial, _trialTook) = (new Probe(node.LastIndex, time.GetTimestamp()), null);
        }

        return false;
    }

    // The time doubles with each hand-over, in case it is leading that makes a disk slow.
    private bool StaysSlow()
    {
        var (since, samples, slow) = _window;
        if (samples < SamplesMin || time.GetElapsedTime(since) < (WindowTimeouts << _doublings) * electionTimeout)
        {
            return false;
        }

        _window = (time.GetTimestamp(), 0, 0);
        return 100L * slow >= (long)SlowPercentMin * samples;
    }

    private void HandOver(string reason)
    {
        var (target, match) = node.FurthestVoter(except: _attempt?.Target ?? MemberId.None);
        if (match < node.CommitIndex)
        {
            (target, _) = node.FurthestVoter();
        }

        _attempt = (target, time.GetTimestamp());
        status.NoteSlowDisk(time.GetTimestamp());
        log?.Log(RaftLogLevel.Warning, reason, new("local-member-id", node.Id), new("transferee-member-id", target));
        node.TransferLeader(target);
    }

    [StructLayout(LayoutKind.Auto)]
    private readonly record struct Probe(LogIndex Index, long Since);
}
