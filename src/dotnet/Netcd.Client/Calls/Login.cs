using Netcd.Client.Endpoints;
using Netcd.Grpc.Client;

namespace Netcd.Client.Calls;

/// <summary>Exchanges the name and password of a client's options for a token.</summary>
internal sealed class Login(EtcdClientOptions options, EndpointSet endpoints, RetryingCaller caller)
{
    private const string Path = "/etcdserverpb.Auth/Authenticate";

    /// <summary>Requests a new token. Returns an empty string if authentication is off.</summary>
    /// <param name="isFirst">Whether this is the client's first token. The client gives up on its first token after the
    /// dial timeout. For a later one it waits as long as the call may take, because the members may just be
    /// restarting.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    public async Task<string> GetTokenAsync(bool isFirst, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        if (isFirst && options.DialTimeout > TimeSpan.Zero)
        {
            TimeLimits.CancelAfter(limit, options.DialTimeout);
        }

        GrpcException? last = null;
        for (var (attempt, refusals) = (1, 0); ; attempt++)
        {
            try
            {
                if (last?.Status.Message == EtcdErrors.NoLeader)
                {
                    await caller.PauseForLeaderAsync(++refusals, new CallSettings(), limit.Token).ConfigureAwait(false);
                }

                return await AskAsync(TimeOf(attempt - refusals), limit.Token).ConfigureAwait(false);
            }
            catch (GrpcException problem) when (problem.Status.Message == EtcdErrors.AuthNotEnabled)
            {
                return "";
            }
            catch (GrpcException problem) when (IsOfMember(problem))
            {
                last = problem;
            }
            catch (GrpcException problem)
            {
                throw RetryingCaller.Translated(problem);
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                throw EtcdException.DeadlineExceeded(last);
            }
        }
    }

    private static bool IsOfMember(GrpcException problem) =>
        problem.Code is StatusCode.Unavailable or StatusCode.DeadlineExceeded;

    // Time limit of one attempt, after which another member is tried. It grows with each attempt, because a busy member
    // may need long to check a password.
    private TimeSpan? TimeOf(int attempt) =>
        TimeLimits.IsLimit(options.DialTimeout) && TimeLimits.IsLimit(options.DialTimeout * attempt)
            ? options.DialTimeout * attempt
            : null;

    private async Task<string> AskAsync(TimeSpan? time, CancellationToken cancellationToken)
    {
        var state = await caller.ReachAsync(null, cancellationToken).ConfigureAwait(false);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        if (time is { } some)
        {
            limit.CancelAfter(some);
        }

        try
        {
            // Only clients with a user get here, so both are set.
            var request = new AuthenticateRequest { Name = options.Username!, Password = options.Password! };

            // A member that is cut off would use up all the time of the first login.
            var call = new CallOptions
            {
                Timeout = time, Metadata = endpoints.Count > 1 ? CallMetadata.Of("", requiresLeader: true) : [],
            };
            var answer = await state.Channel.CallAsync(Path, request, AuthenticateResponse.Parser, call, limit.Token)
                .ConfigureAwait(false);
            endpoints.Succeeded(state);
            return answer.Token;
        }
        catch (GrpcException problem)
        {
            if (problem.Code != StatusCode.Unavailable)
            {
                options.AttemptFailed?.Invoke(
                    new FailedAttempt(state.Endpoint.Shown, Path, 0, problem.Code, problem.Message));
            }

            caller.Refused(state, problem);
            if (IsOfMember(problem) && problem.Status.Message != EtcdErrors.NoLeader)
            {
                endpoints.Failed(state);
            }

            throw;
        }
        catch (OperationCanceledException problem) when (!cancellationToken.IsCancellationRequested)
        {
            endpoints.Failed(state);
            throw new GrpcException(
                new Status(StatusCode.DeadlineExceeded, "context deadline exceeded"), inner: problem);
        }
    }
}
