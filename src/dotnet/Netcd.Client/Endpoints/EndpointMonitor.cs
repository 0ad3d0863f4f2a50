using Netcd.Client.Calls;
using Netcd.Grpc.Client;

namespace Netcd.Client.Endpoints;

/// <summary>
/// Finds members that keep their connections but cannot serve: they are cut off from their peers, paused, or stuck on
/// their disk. The probe is a linearizable read, which needs a quorum. A member is given up only if another one answers
/// it, because a cluster in an election and a busy client make all members look alike. Thread safe.
/// </summary>
internal sealed class EndpointMonitor(EndpointSet endpoints, Token token, TimeProvider time, CancellationToken ended)
{
    private const string Path = "/etcdserverpb.KV/Range";

    // A member has this long before the others are asked, and as long again after one of them has answered.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    // The others have this long, which is enough for an election.
    private static readonly TimeSpan SearchLimit = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan SearchPause = TimeSpan.FromMilliseconds(200);

    // The shortest time from the end of a check to the next one of the same endpoint. It is longer for one that
    // was given up, because every call that passes it asks for a check.
    private static readonly TimeSpan CheckPause = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan AbandonedPause = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan ShortestInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Checks an endpoint in the background, unless that happens now or has just happened.</summary>
    public void Check(EndpointState state)
    {
        if (state.TryBeginCheck(time.GetTimestamp()))
        {
            _ = CheckAsync(state);
        }
    }

    /// <summary>The same, if there is another endpoint to go to.</summary>
    public void Suspect(EndpointState state)
    {
        if (endpoints.Count > 1)
        {
            Check(state);
        }
    }

    /// <summary>Suspects an endpoint at intervals, until the result is disposed.</summary>
    public ITimer SuspectEvery(TimeSpan interval, EndpointState state)
    {
        interval = TimeSpan.FromTicks(Math.Clamp(interval.Ticks, ShortestInterval.Ticks, TimeLimits.Longest.Ticks));
        return time.CreateTimer(_ => Suspect(state), null, interval, interval);
    }

    private static async Task<bool> AnyAsync(List<Task<bool>> probes)
    {
        while (probes.Count > 0)
        {
            var first = await Task.WhenAny(probes).ConfigureAwait(false);
            if (await first.ConfigureAwait(false))
            {
                return true;
            }

            probes.Remove(first);
        }

        return false;
    }

    private async Task CheckAsync(EndpointState state)
    {
        // The caller may be a timer, or hold a lock.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(ended);
        var pause = CheckPause;
        try
        {
            var own = ProbeAsync(state, over.Token);
            if (await SucceedsWithinAsync(own, Patience).ConfigureAwait(false))
            {
                return;
            }

            // Meanwhile a slow answer of the member itself counts too.
            var others = endpoints.Others(state).Select(other => RepeatProbeAsync(other, over.Token));
            var hasQuorum = await SucceedsWithinAsync(AnyAsync([own, .. others]), SearchLimit).ConfigureAwait(false);
            state.IsLikeAll = !hasQuorum && own.IsCompleted;
            if (!hasQuorum)
            {
                return;
            }

            // A refusal may have come before the election ended.
            own = own.IsCompleted && !await own.ConfigureAwait(false) ? ProbeAsync(state, over.Token) : own;
            if (!await SucceedsWithinAsync(own, Patience).ConfigureAwait(false) && !ended.IsCancellationRequested)
            {
                endpoints.SetAside(state);
                state.Abandon();
                pause = AbandonedPause;
            }
        }
        finally
        {
            await over.CancelAsync().ConfigureAwait(false);
            state.EndCheck(time.GetTimestamp() + (long)(pause.TotalSeconds * time.TimestampFrequency));
        }
    }

    private async Task<bool> SucceedsWithinAsync(Task<bool> probe, TimeSpan limit)
    {
        await ((Task)probe.WaitAsync(limit, time, ended)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return probe.IsCompleted && await probe.ConfigureAwait(false);
    }

    private async Task<bool> RepeatProbeAsync(EndpointState state, CancellationToken over)
    {
        while (!over.IsCancellationRequested)
        {
            if (await ProbeAsync(state, over).ConfigureAwait(false))
            {
                return true;
            }

            await Task.Delay(SearchPause, time, over).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return false;
    }

    private async Task<bool> ProbeAsync(EndpointState state, CancellationToken over)
    {
        // It is a range, because a leasing proxy would answer for one key from its memory.
        var request = new RangeRequest
        {
            Key = ByteString.CopyFromUtf8("health"), RangeEnd = ByteString.CopyFromUtf8("health\0"), CountOnly = true,
        };
        try
        {
            var call = new CallOptions { Metadata = CallMetadata.Of(token.Current, requiresLeader: true) };
            await state.Channel.CallAsync(Path, request.ToByteArray(), call, over).ConfigureAwait(false);
        }
        catch (GrpcException problem) when (problem.Status.Message is EtcdErrors.PermissionDenied
            or EtcdErrors.UserEmpty or EtcdErrors.InvalidAuthToken or EtcdErrors.AuthOldRevision)
        {
            // A member looks at the user only after it has heard from a quorum.
        }
        catch (Exception problem) when (problem is GrpcException or OperationCanceledException
            or ObjectDisposedException)
        {
            return false;
        }

        state.Confirm();
        endpoints.Succeeded(state);
        return true;
    }
}
