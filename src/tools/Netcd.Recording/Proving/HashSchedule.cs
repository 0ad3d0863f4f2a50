using Netcd.Backup.Format;
using Netcd.Client;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;

namespace Netcd.Recording.Proving;

/// <summary>
/// Asks members for hashes of their keys: from time to time as evidence, and after each lost connection to see whether
/// the cluster still has the timeline's history. One call runs at a time.
/// </summary>
internal sealed class HashSchedule(RecorderOptions options, SteadyClock clock, RecorderReport report)
{
    // A member reads all of its keys for a hash, and Go etcd holds up writes and reads in the meantime. So the pause
    // after a hash is this many times as long as the hash took.
    private const int RegularPauses = 1000;
    private const int ReconnectPauses = 10;
    private const int LostCallsMax = 3;
    private const long SlowestBytesPerSecond = 10 << 20;

    private static readonly TimeSpan ShortestTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan FailurePause = TimeSpan.FromMinutes(1);

    private long _endedAt = clock.Time.GetTimestamp();
    private TimeSpan _took;
    private StatusCode? _failure;
    private int _lostCalls;
    private bool _isOver;
    private HistoryProof? _outdated;

    private bool IsOn => options.HashInterval > TimeSpan.Zero;

    private TimeSpan Rested => clock.Time.GetElapsedTime(_endedAt);

    /// <summary>Whether a timeline has revisions or a snapshot that no hash covers.</summary>
    public bool IsUseful(TimelineWriter timeline) =>
        IsOn && timeline.Snapshot is not null
        && !(timeline.Proof?.Revision >= timeline.Revision && CoversSnapshot(timeline));

    /// <summary>Whether a running backup should ask now. Each snapshot gets a hash.</summary>
    public bool IsDue(TimelineWriter timeline) =>
        IsUseful(timeline) && Rested >= _took * RegularPauses && !(_failure is not null && Rested < FailurePause)
        && (!CoversSnapshot(timeline) || Rested >= options.HashInterval
            || timeline.BytesSinceProof > options.RereadBytesMax / 2);

    /// <summary>Whether a single run should ask now. It does so once, whatever the result.</summary>
    public bool TakeLastTurn(TimelineWriter timeline) => IsUseful(timeline) && !Interlocked.Exchange(ref _isOver, true);

    /// <summary>Notes that the changes after a proof are compacted. A member may still have cached its hash.</summary>
    public void Outdate(HistoryProof? proof) => _outdated = proof;

    /// <summary>Returns the member's hash of the timeline's last revision; null if it gives none.</summary>
    public async Task<HistoryProof?> AskAsync(
        EtcdClient member, ClusterPosition position, CancellationToken cancellation)
    {
        var time = clock.Now();
        return await HashAsync(member, position, position.Revision, cancellation) is { } answer
            ? new HistoryProof(
                position.Revision, CompactionOf(answer), time,
                ChecksumSeal.Of(answer.Hash, position.Revision, options.Recipients))
            : null;
    }

    /// <summary>Compares a member with the last hash of a timeline.</summary>
    /// <exception cref="BrokenHistoryException">The cluster has another history.</exception>
    /// <exception cref="EtcdException">The connection was lost, so the next one must be checked.</exception>
    public async Task<Continuation> CheckAsync(
        EtcdClient member, ClusterPosition position, CancellationToken cancellation)
    {
        if (!IsOn)
        {
            return new Continuation.Unchecked();
        }

        // Connections that keep failing must neither keep a member busy nor delay the changes.
        var pause = (_took * ReconnectPauses) - Rested;
        if (pause > LongestPause)
        {
            return new Continuation.Unproven(null);
        }

        _failure = null;
        await Task.Delay(pause > TimeSpan.Zero ? pause : TimeSpan.Zero, clock.Time, cancellation);
        if (position.Proof is { } proof && proof != _outdated
            && (proof.Revision == position.Revision || position.SinceProof is not null)
            && await HashAsync(member, position, proof.Revision, cancellation) is { } answer
            && Matches(proof, answer))
        {
            return new Continuation.Proven(proof.Revision);
        }

        RequireConnection();
        var present = _failure is null or StatusCode.OutOfRange ? await AskAsync(member, position, cancellation) : null;
        RequireConnection();
        RequireCompaction(position.Proof, present?.CompactRevision);
        if (present is not null)
        {
            present = present with { IsLatestCompaction = await HasRevisionBeforeAsync(member, present, cancellation) };
        }

        return present is null && position.Proof is null
            ? new Continuation.Unchecked()
            : new Continuation.Unproven(present);
    }

    // An old hash of the same revision may be from before a compaction.
    private bool CoversSnapshot(TimelineWriter timeline) => timeline is { Proof: { } proof, Snapshot: var (name, _) }
        && proof.Revision >= name.Revision && name.Time - proof.Time < options.HashInterval;

    private static async Task<bool> HasRevisionBeforeAsync(
        EtcdClient member, HistoryProof proof, CancellationToken cancellation)
    {
        try
        {
            var request = new RangeRequest(SourceState.Probe) { Revision = proof.Revision - 1 };
            return proof.Revision > 1 && await member.Kv.RangeAsync(request, cancellation) is not null;
        }
        catch (EtcdException)
        {
            return false;
        }
    }

    // The cached hash of a compaction names the compaction before it.
    private static void RequireCompaction(HistoryProof? proof, long? compacted)
    {
        if (compacted < proof?.CompactRevision && proof.CompactRevision < proof.Revision)
        {
            throw new BrokenHistoryException(
                $"the cluster no longer has its compaction at revision {proof.CompactRevision}, as after a rollback");
        }
    }

    // Returns false if the two cannot be compared.
    private bool Matches(HistoryProof proof, HashKVResponse answer)
    {
        RequireCompaction(proof, CompactionOf(answer));
        return CompactionOf(answer) == proof.CompactRevision
            && ChecksumSeal.Matches(proof.Seal, answer.Hash, proof.Revision, options.Recipients) is { } matches
            && (matches ? true : throw new BrokenHistoryException(
                $"the cluster's hash of revision {proof.Revision} has changed, as after a rollback"));
    }

    // A proxy may drop every long call, so this gives up in the end.
    private void RequireConnection()
    {
        if (_failure == StatusCode.Unavailable && ++_lostCalls <= LostCallsMax)
        {
            throw new EtcdException(StatusCode.Unavailable, "the connection was lost during a hash");
        }
    }

    private static long CompactionOf(HashKVResponse answer) => Math.Max(0, answer.CompactRevision);

    // The changes matter more than their proof, so no failure ends the recording.
    private async Task<HashKVResponse?> HashAsync(
        EtcdClient member, ClusterPosition position, long revision, CancellationToken cancellation)
    {
        var start = clock.Time.GetTimestamp();
        var patient = member.WithTimeout(
            ShortestTimeout + TimeSpan.FromSeconds(position.DatabaseBytes / SlowestBytesPerSecond));
        try
        {
            var answer = await patient.Maintenance.HashKvAsync(null, revision, cancellation);
            (_took, _failure, _lostCalls) = (TimeSpan.Zero, null, 0);
            report.Succeeded(FailureSource.Hash, "The cluster gives hashes again");
            return answer;
        }
        catch (EtcdException problem)
        {
            _failure = problem.Code;
            if (problem.Code != StatusCode.OutOfRange)
            {
                report.Failed(FailureSource.Hash, $"cannot get a hash to prove the backup: {problem.Message}");
            }

            return null;
        }
        finally
        {
            // A call that fails or is canceled may have cost the member as much.
            _took = new[] { _took, clock.Time.GetElapsedTime(start) }.Max();
            _endedAt = clock.Time.GetTimestamp();
        }
    }
}
