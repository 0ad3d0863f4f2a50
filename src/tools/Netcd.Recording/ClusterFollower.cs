using Netcd.Backup;
using Netcd.Backup.Format;
using Netcd.Client;
using Netcd.Client.Endpoints;
using Netcd.Grpc;
using Netcd.Live;
using Netcd.Recording.Proving;

namespace Netcd.Recording;

/// <summary>
/// Follows a cluster from member to member. It continues the timeline where the cluster provably does, and begins a new
/// one otherwise.
/// </summary>
/// <param name="parts">The recorder.</param>
/// <param name="uploader">Receives the segments.</param>
/// <param name="client">The cluster, with a time limit for calls.</param>
/// <param name="pages">Gives access to an endpoint's web pages.</param>
/// <param name="lastTimeline">The highest number of a timeline in the store.</param>
internal sealed class ClusterFollower(
    RecorderParts parts, BackupUploader uploader, EtcdClient client, Func<string, EndpointPages> pages,
    int lastTimeline)
{
    // Enough for an election.
    private static readonly TimeSpan OnceTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private int _lastTimeline = lastTimeline;
    private bool _hasBegun;
    private bool _needsFragments;
    private int _attempt;
    private int _damaged;
    private long _workedAt = parts.Clock.Time.GetTimestamp();

    /// <summary>The timeline that is being written; null until the first member answers.</summary>
    public TimelineWriter? Timeline { get; set; }

    /// <summary>Records until it is canceled, or until a single run has caught up.</summary>
    /// <exception cref="BackupException">The cluster refuses the backup, or a single run has given up.</exception>
    public async Task RunAsync(CancellationToken cancellation)
    {
        while (true)
        {
            var endpoint = client.Endpoints[_attempt % client.Endpoints.Count];
            try
            {
                var isDamaged = await RecordAsync(endpoint, cancellation);
                if (parts.Options.IsOnce && !(isDamaged && ++_damaged < client.Endpoints.Count))
                {
                    if (parts.Snapshots.Failure is { } failure)
                    {
                        throw new BackupException(isDamaged ? $"{ShownEndpoint.Of(endpoint)}: {failure}" : failure);
                    }

                    return;
                }

                if (isDamaged)
                {
                    parts.Report.Warn($"{ShownEndpoint.Of(endpoint)}: {parts.Snapshots.Failure}");
                    _attempt++;
                }

                _needsFragments = false;
            }
            catch (BrokenHistoryException broken)
            {
                await EndTimelineAsync(broken.Message, cancellation);
            }
            catch (EtcdException problem) when (IsTooLong(problem) && !_needsFragments)
            {
                await CutAsync(isLast: false, cancellation);
                _needsFragments = true;
            }
            catch (EtcdException problem) when (IsTooLong(problem) && Timeline?.Snapshot is not null)
            {
                // A gRPC proxy sends no fragments.
                await EndTimelineAsync(
                    $"{ShownEndpoint.Of(endpoint)} cannot send the next changes: {problem.Message}", cancellation);
            }
            catch (EtcdException problem)
            {
                await CutAsync(isLast: false, cancellation);
                Failed(endpoint, problem);
            }

            await Task.Delay(Pause, parts.Clock.Time, cancellation);
        }
    }

    public Task CutAsync(bool isLast, CancellationToken cancellation) =>
        Timeline?.CutAsync(isLast, cancellation) ?? Task.CompletedTask;

    private static bool IsTooLong(EtcdException problem) => problem.Code == StatusCode.ResourceExhausted
        && problem.Message.Contains("larger than max", StringComparison.Ordinal);

    private async Task EndTimelineAsync(string reason, CancellationToken cancellation)
    {
        parts.Report.Metrics.CountGap();
        parts.Report.Warn($"timeline {Timeline?.Number} ends, because {reason}");
        await CutAsync(isLast: true, cancellation);
        Timeline = null;
        parts.Clock.Follow();
    }

    // Returns whether the member's database is damaged.
    private async Task<bool> RecordAsync(string endpoint, CancellationToken cancellation)
    {
        // This call also renews the login, which a stream cannot do.
        var member = client.ForEndpoint(endpoint).WithRequireLeader().WithFailFast();
        var state = await SourceState.ReadAsync(member, parts.Clock, cancellation);
        var timeline = Timeline ??= new TimelineWriter(
            ++_lastTimeline, null, state.ToPosition(), parts.Options, uploader);
        var continuation = timeline.IsNew ? new Continuation.Unchecked()
            : state.Contradicts(timeline.Position) is { } reason ? throw new BrokenHistoryException(reason)
            : await CheckAsync(member, timeline.Position, cancellation);
        await using var recording = new MemberRecording(parts, member, timeline, continuation);
        var start = timeline.Revision;
        try
        {
            await recording.RunAsync(
                pages(endpoint),
                _needsFragments,
                () =>
                {
                    _hasBegun = true;
                    parts.Report.Succeeded(FailureSource.Cluster, "The cluster answers again");
                    parts.Report.Info(
                        $"Recording timeline {timeline.Number} after revision {start} "
                        + $"from {ShownEndpoint.Of(endpoint)}");
                },
                cancellation);
            return recording.IsDamaged;
        }
        finally
        {
            _workedAt = recording.HasBegun ? parts.Clock.Time.GetTimestamp() : _workedAt;
        }
    }

    private async Task<Continuation> CheckAsync(
        EtcdClient member, ClusterPosition position, CancellationToken cancellation)
    {
        var start = parts.Clock.Time.GetTimestamp();
        try
        {
            var continuation = await parts.Hashes.CheckAsync(member, position, cancellation);

            // The login may have expired during the hash.
            await SourceState.ReadRevisionAsync(member, parts.Clock, cancellation);
            return continuation;
        }
        finally
        {
            // A hash that fails after a long time must leave a single run the time to go on without one.
            _workedAt += parts.Clock.Time.GetTimestamp() - start;
        }
    }

    private void Failed(string endpoint, EtcdException problem)
    {
        var text = $"cannot record from {ShownEndpoint.Of(endpoint)}: {problem.Message}";
        if (!_hasBegun
            && problem.Code is StatusCode.PermissionDenied or StatusCode.Unauthenticated or StatusCode.InvalidArgument)
        {
            throw new BackupException($"{text}. A backup needs a user with the role root", problem);
        }

        if (++_attempt >= client.Endpoints.Count && parts.Options.IsOnce
            && parts.Clock.Time.GetElapsedTime(_workedAt) > OnceTimeout)
        {
            throw new BackupException(text, problem);
        }

        parts.Report.Failed(FailureSource.Cluster, text);
    }
}
