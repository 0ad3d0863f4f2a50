using Netcd.Client.Endpoints;
using Netcd.Client.Telemetry;
using Netcd.Grpc.Client;

namespace Netcd.Client.Calls;

/// <summary>
/// Makes calls: picks an endpoint, sends the token, and retries where that is safe (client/v3/retry_interceptor.go).
/// Thread safe.
/// </summary>
internal sealed class RetryingCaller(
    EtcdClientOptions options, EndpointSet endpoints, EndpointMonitor monitor, Token token, CancellationToken ended)
{
    private const double JitterShare = 0.1;

    private readonly Dialer _dialer = new(options, endpoints, monitor);

    // Without a leader, the pause grows by this much with each round of the endpoints, up to half a second.
    private const int LeaderPausesMax = 10;
    private static readonly TimeSpan LeaderPause = TimeSpan.FromMilliseconds(50);

    // If a server resets a call this close to the deadline, it did so because the deadline has passed by its own clock.
    private static readonly TimeSpan DeadlineSlack = TimeSpan.FromMilliseconds(100);

    public EndpointMonitor Monitor => monitor;

    public async Task<TResponse> CallAsync<TResponse>(
        ClientMethod<TResponse> rpc, IMessage request, CallSettings settings, CancellationToken cancellationToken)
        where TResponse : IMessage<TResponse> =>
        DeepMessage.ParseAnswer(
            rpc.Parser,
            await CallAsync(rpc.Path, request.ToByteArray(), rpc.Retry, settings, cancellationToken)
                .ConfigureAwait(false));

    public Task<byte[]> CallAsync(
        string path, byte[] request, RetryClass retry, CallSettings settings, CancellationToken cancellationToken) =>
        options.Observer is { } observer
            ? observer.ObserveAsync(
                path, options.Time, options.Time.GetTimestamp(),
                CallWithinLimitAsync(path, request, retry, settings, cancellationToken))
            : CallWithinLimitAsync(path, request, retry, settings, cancellationToken);

    /// <summary>Cancels a source when no member could be reached for too long. Null if there is no limit.</summary>
    public OutageLimit? LimitOutage(CallSettings settings, CancellationTokenSource call) =>
        OutageLimit.Begin(options, endpoints, settings.Endpoint, call);

    /// <summary>Cancels a source when there was no quorum for too long. Null for a call without failover.</summary>
    public QuorumGuard? Guard(CallSettings settings, CancellationTokenSource call) =>
        settings.Failover is null ? null : new QuorumGuard(options, endpoints, monitor, settings, call);

    /// <summary>Waits for something that needs a member, unless none can be reached for too long.</summary>
    public async Task<T> UnlessOutageAsync<T>(
        CallSettings settings, Func<CancellationToken, Task<T>> wait, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var outage = LimitOutage(settings, limit);
        try
        {
            return await wait(limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw outage!.Failure!; // Nothing else cancels the source.
        }
    }

    private async Task<byte[]> CallWithinLimitAsync(
        string path, byte[] request, RetryClass retry, CallSettings settings, CancellationToken cancellationToken)
    {
        using var span = CallSpan.Start(path);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, ended);
        using var outage = settings.Timeout is null ? LimitOutage(settings, limit) : null;
        using var guard = Guard(settings, limit);
        var deadline = long.MaxValue;
        if (settings.Timeout is { } timeout)
        {
            if (TimeLimits.IsLimit(timeout, orLess: true))
            {
                deadline = options.Time.GetTimestamp() + (long)(timeout.TotalSeconds * options.Time.TimestampFrequency);
            }

            TimeLimits.CancelAfter(limit, timeout);
        }

        var course = new CallCourse(path, retry, settings, deadline) { Span = span, Guard = guard };
        try
        {
            return await RepeatAsync(course, request, limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            ObjectDisposedException.ThrowIf(ended.IsCancellationRequested, typeof(EtcdClient));
            TellDeadline(course);
            var failure = outage?.Failure ?? guard?.Failure
                ?? EtcdException.DeadlineExceeded(course.Last ?? endpoints.LastUnreachable?.Problem);
            span?.Fail(failure);
            throw failure;
        }
        catch (OperationCanceledException problem) when (problem.CancellationToken != cancellationToken)
        {
            span?.Fail(problem);
            throw new OperationCanceledException(problem.Message, problem, cancellationToken);
        }
        catch (Exception problem) when (span is not null)
        {
            span.Fail(problem);
            throw;
        }
    }

    /// <summary>Opens a stream at some endpoint. The caller reports the stream's failures.</summary>
    public async Task<(StreamingCall<TResponse> Call, EndpointState Endpoint)> OpenAsync<TResponse>(
        string path, MessageParser<TResponse> parser, CallSettings settings, CancellationToken cancellationToken)
        where TResponse : IMessage<TResponse>
    {
        // The token may have expired since the previous stream was opened (etcd's issue 11954).
        var metadata = await MetadataAsync(settings, !settings.KeepsToken, cancellationToken).ConfigureAwait(false);
        var state = await ReachAsync(settings.Endpoint, cancellationToken).ConfigureAwait(false);
        var call = state.Channel.OpenStream(path, parser, new CallOptions { Metadata = metadata });
        return (call, state);
    }

    /// <summary>Marks the endpoint of a stream as failed if the stream ended because of the connection.</summary>
    public void Ended(EndpointState state, GrpcException problem)
    {
        if (!IsKnownLeaderless(state, problem))
        {
            options.Observer?.StreamFailed(state.Endpoint.Shown, problem);
        }

        Refused(state, problem);
        state.Problem = problem.IsUnsent ? problem : state.Problem;
        if (problem.IsUnsent || (problem.Code == StatusCode.Unavailable && problem.InnerException is not null))
        {
            endpoints.Failed(state);
        }
    }

    /// <summary>Sets an endpoint aside, or has it checked, if an error suggests that it lacks a quorum.</summary>
    public void Refused(EndpointState state, GrpcException problem)
    {
        if (problem.Status.Message == EtcdErrors.NoLeader)
        {
            endpoints.SetAside(state);
        }
        else if (problem.Status.Message.StartsWith(EtcdErrors.TimedOut, StringComparison.Ordinal))
        {
            monitor.Suspect(state);
        }
    }

    /// <summary>Waits before the next attempt of a call that needs a leader, once all endpoints have refused.</summary>
    public Task PauseForLeaderAsync(int refusals, CallSettings settings, CancellationToken cancellationToken)
    {
        var (rounds, rest) = Math.DivRem(refusals, settings.Endpoint is null ? endpoints.Count : 1);
        return rest != 0
            ? Task.CompletedTask
            : Task.Delay(Jittered(LeaderPause * Math.Min(rounds, LeaderPausesMax)), options.Time, cancellationToken);
    }

    /// <summary>The error of an attempt whose endpoint was abandoned. A write may still be made.</summary>
    public static GrpcException LeftAt(EndpointState state) => new(new Status(
        StatusCode.Unavailable, $"{state.Endpoint.Shown} does not reach the quorum that another member has"));

    /// <summary>
    /// Whether a stream that failed before its first answer may be opened again: the member was unavailable, something
    /// other than the caller canceled the stream, or a token that the client can renew was rejected.
    /// </summary>
    public bool MayOpenAgain(GrpcException problem, CallSettings settings, int attempts) =>
        problem.Code is StatusCode.Unavailable or StatusCode.Canceled or StatusCode.DeadlineExceeded
        || (attempts < options.AttemptsMax && IsOwnTokenRefused(problem, settings));

    /// <summary>Whether a new login would help.</summary>
    public bool IsOwnTokenRefused(GrpcException problem, CallSettings settings) =>
        settings.Token is null && token.IsRefused(problem.Status.Message);

    /// <summary>Marks the endpoint of a stream as failed because the stream received nothing for too long.</summary>
    public void Stalled(EndpointState state) => endpoints.Failed(state);

    public void Succeeded(EndpointState state) => endpoints.Succeeded(state);

    public static EtcdException Translated(GrpcException problem) =>
        new(problem.Code, problem.Status.Message, problem.InnerException ?? problem);

    /// <summary>Gets a token before the first call needs it.</summary>
    public async Task LogInAsync(CancellationToken cancellationToken) =>
        await token.GetAsync(this, renew: false, cancellationToken).ConfigureAwait(false);

    /// <summary>Returns an endpoint that can be used now, waiting for one if necessary.</summary>
    /// <param name="only">The only endpoint to use; null for any.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task<EndpointState> ReachAsync(string? only, CancellationToken cancellationToken)
    {
        if (only is null && endpoints.Count > 1)
        {
            return await _dialer.NextAsync(null, failsFast: false, cancellationToken).ConfigureAwait(false);
        }

        while (true)
        {
            var state = endpoints.Next(only, out var wait);
            if (wait == TimeSpan.Zero)
            {
                return state;
            }

            await Task.Delay(wait, options.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<byte[]> RepeatAsync(CallCourse course, byte[] request, CancellationToken cancellationToken)
    {
        while (true)
        {
            var state = await NextAsync(course, cancellationToken).ConfigureAwait(false);
            course.Span?.Attempt(state.Endpoint);
            course.Guard?.Attempt(state);
            var isHarmless = true;
            try
            {
                var metadata = await MetadataAsync(course.Settings, renewToken: false, cancellationToken)
                    .ConfigureAwait(false);
                isHarmless = course.Retry == RetryClass.Repeatable;
                var answer = await AttemptAsync(course, state, request, metadata, cancellationToken)
                    .ConfigureAwait(false);
                endpoints.Succeeded(state);
                return answer;
            }
            catch (GrpcException problem)
            {
                course.Last = problem;
                course.LastState = state;
                if (problem.Code is StatusCode.Canceled or StatusCode.DeadlineExceeded
                    && TimeLeft(course) < DeadlineSlack)
                {
                    throw new OperationCanceledException();
                }

                if (problem.IsUnsent)
                {
                    // No server has seen the call, so it waits for a connection, like a call with grpc's WaitForReady.
                    endpoints.Failed(state, problem);
                    if (course.Settings.FailsFast && ++course.Unsent >= Reachable(course))
                    {
                        throw new EtcdException(
                            StatusCode.Unavailable, DialErrors.TextOf(state.Endpoint, problem), problem);
                    }

                    continue;
                }

                Report(course, state, problem);
                if (course.Settings.WaitsForLeader && problem.Status.Message == EtcdErrors.NoLeader)
                {
                    // The member has refused the call before it proposed anything.
                    await PauseForLeaderAsync(++course.Refusals, course.Settings, cancellationToken)
                        .ConfigureAwait(false);
                    continue;
                }

                if (!await MayRepeatAsync(course, problem, isHarmless, cancellationToken).ConfigureAwait(false))
                {
                    throw Translated(problem);
                }
            }

            await PauseAsync(++course.Attempts, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<byte[]> AttemptAsync(
        CallCourse course, EndpointState state, byte[] request, KeyValuePair<string, string>[] metadata,
        CancellationToken cancellationToken)
    {
        using var movable = course.Guard is not null && course.Settings.Endpoint is null
            ? CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, state.Abandoned)
            : null;
        try
        {
            return await state.Channel.CallAsync(
                course.Path, request, new CallOptions { Metadata = metadata, Timeout = TimeLeft(course) },
                movable?.Token ?? cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested && movable is not null)
        {
            throw LeftAt(state);
        }
        catch (Exception problem) when (problem is OperationCanceledException
            || (problem is GrpcException && TimeLeft(course) < DeadlineSlack))
        {
            // The call's time or its caller's is over, and the next one may get the same endpoint.
            monitor.Suspect(state);
            throw;
        }
    }

    // While there is no leader, every attempt fails. The first one has been reported.
    private static bool IsKnownLeaderless(EndpointState state, GrpcException problem) =>
        state.IsAside && problem.Status.Message == EtcdErrors.NoLeader;

    private void Report(CallCourse course, EndpointState state, GrpcException problem)
    {
        if (course.Refusals < endpoints.Count || problem.Status.Message != EtcdErrors.NoLeader)
        {
            options.Observer?.AttemptFailed(state.Endpoint.Shown, course.Path, problem);
            options.AttemptFailed?.Invoke(
                new FailedAttempt(state.Endpoint.Shown, course.Path, course.Attempts, problem.Code, problem.Message));
        }

        Refused(state, problem);
    }

    // Reports the attempt that was waiting for a connection or an answer when the call timed out.
    private void TellDeadline(CallCourse course)
    {
        if (options.AttemptFailed is not { } tell)
        {
            return;
        }

        var unreachable = course.Last is null or { IsUnsent: true } ? endpoints.LastUnreachable : null;
        var text = unreachable is { Problem: { } problem, Endpoint: { } endpoint }
            ? $"latest balancer error: {DialErrors.TextOf(endpoint, problem)}"
            : "context deadline exceeded";
        tell(
            new FailedAttempt(
                ShownEndpoint.Of(course.LastState?.Endpoint.Text ?? course.Settings.Endpoint ?? endpoints.Endpoints[0]),
                course.Path, course.Attempts, StatusCode.DeadlineExceeded,
                $"rpc error: code = DeadlineExceeded desc = {text}"));
    }

    // A repeat is harmless if the call changes nothing, or if it has not left because the login before it failed.
    private async Task<bool> MayRepeatAsync(
        CallCourse course, GrpcException problem, bool isHarmless, CancellationToken cancellationToken)
    {
        if (course.Attempts + 1 >= options.AttemptsMax)
        {
            return false;
        }

        var description = problem.Status.Message;
        if (course.Settings.Token is null && token.IsRefused(description))
        {
            // The server rejected the token before doing anything else, so every call can be repeated.
            await token.RenewAsync(this, cancellationToken).ConfigureAwait(false);
            return true;
        }

        // Something other than this client timed out. In whatever words, that does not say whether a write was made.
        if (problem.Code == StatusCode.DeadlineExceeded)
        {
            return isHarmless;
        }

        // Learners reject this call, but another member may accept it.
        if (description == EtcdErrors.NotSupportedForLearner && course.Settings.Endpoint is null && endpoints.Count > 1)
        {
            return true;
        }

        // Something other than the caller canceled the call, for example a load balancer that restarts.
        return course.Retry == RetryClass.Repeatable
            && problem.Code is StatusCode.Unavailable or StatusCode.Canceled;
    }

    private async ValueTask<EndpointState> NextAsync(CallCourse course, CancellationToken cancellationToken)
    {
        if (course.Settings.Endpoint is not null || endpoints.Count == 1)
        {
            return course.Settings.FailsFast
                ? endpoints.Next(course.Settings.Endpoint, out _)
                : await ReachAsync(course.Settings.Endpoint, cancellationToken).ConfigureAwait(false);
        }

        return await _dialer.NextAsync(course.LastState, course.Settings.FailsFast, cancellationToken)
            .ConfigureAwait(false);
    }

    private int Reachable(CallCourse course) => course.Settings.Endpoint is null ? endpoints.Count : 1;

    // Waits only after a whole quorum of endpoints was tried, and not after every attempt.
    private Task PauseAsync(int attempts, CancellationToken cancellationToken)
    {
        var quorum = (endpoints.Count / 2) + 1;
        return attempts % quorum != 0
            ? Task.CompletedTask
            : Task.Delay(Jittered(options.RetryPause), options.Time, cancellationToken);
    }

    private static TimeSpan Jittered(TimeSpan pause) =>
        pause * (1 - JitterShare + (2 * JitterShare * Random.Shared.NextDouble()));

    private TimeSpan? TimeLeft(CallCourse course)
    {
        if (course.Deadline == long.MaxValue)
        {
            return null;
        }

        var left = options.Time.GetElapsedTime(options.Time.GetTimestamp(), course.Deadline);
        return left > TimeSpan.Zero ? left : TimeSpan.Zero;
    }

    private async ValueTask<KeyValuePair<string, string>[]> MetadataAsync(
        CallSettings settings, bool renewToken, CancellationToken cancellationToken)
    {
        var text = settings.Token
            ?? await token.GetAsync(this, renewToken, cancellationToken).ConfigureAwait(false);
        return CallMetadata.Of(text, settings.RequireLeader || settings.Failover is not null);
    }
}
