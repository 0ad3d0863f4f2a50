using System.Runtime.CompilerServices;
using Netcd.Client.Calls;
using Netcd.Client.Leases;
using Netcd.Grpc.Client;

namespace Netcd.Client;

/// <summary>Grants leases and keeps them alive. When a lease expires, its keys are deleted.</summary>
/// <example>
/// <code>
/// var lease = await client.Leases.GrantAsync(10);
/// await client.Kv.PutAsync("alive", "yes", new PutOptions { Lease = lease.ID });
/// await using var keepAlive = client.Leases.KeepAlive(lease.ID);
/// await WorkAsync(keepAlive.Lost); // Canceled when the lease is gone.
/// </code>
/// </example>
public sealed class LeaseClient : ILeaseClient
{
    private static readonly ClientMethod<LeaseGrantResponse> GrantRpc =
        new("/etcdserverpb.Lease/LeaseGrant", LeaseGrantResponse.Parser, RetryClass.Repeatable);

    private static readonly ClientMethod<LeaseRevokeResponse> RevokeRpc =
        new("/etcdserverpb.Lease/LeaseRevoke", LeaseRevokeResponse.Parser, RetryClass.Repeatable);

    private static readonly ClientMethod<LeaseTimeToLiveResponse> TimeToLiveRpc =
        new("/etcdserverpb.Lease/LeaseTimeToLive", LeaseTimeToLiveResponse.Parser, RetryClass.Repeatable);

    private static readonly ClientMethod<LeaseLeasesResponse> LeasesRpc =
        new("/etcdserverpb.Lease/LeaseLeases", LeaseLeasesResponse.Parser, RetryClass.Repeatable);

    private readonly EtcdClient _client;

    internal LeaseClient(EtcdClient client) => _client = client;

    /// <inheritdoc/>
    public Task<LeaseGrantResponse> GrantAsync(
        long ttl, long id = 0, CancellationToken cancellationToken = default) =>
        _client.CallAsync(GrantRpc, new LeaseGrantRequest { TTL = ttl, ID = id }, cancellationToken);

    /// <inheritdoc/>
    public Task<LeaseRevokeResponse> RevokeAsync(long id, CancellationToken cancellationToken = default) =>
        _client.CallAsync(RevokeRpc, new LeaseRevokeRequest { ID = id }, cancellationToken);

    /// <inheritdoc/>
    public async Task<LeaseTimeToLiveResponse> TimeToLiveAsync(
        long id, bool withKeys = false, CancellationToken cancellationToken = default)
    {
        var answer = await _client.CallAsync(
            TimeToLiveRpc, new LeaseTimeToLiveRequest { ID = id, Keys = withKeys }, cancellationToken)
            .ConfigureAwait(false);
        _client.KeySpace?.Outside(answer);
        return answer;
    }

    /// <inheritdoc/>
    public Task<LeaseLeasesResponse> LeasesAsync(CancellationToken cancellationToken = default) =>
        _client.CallAsync(LeasesRpc, new LeaseLeasesRequest(), cancellationToken);

    /// <inheritdoc/>
    public async Task<LeaseKeepAliveResponse> KeepAliveOnceAsync(
        long id, CancellationToken cancellationToken = default)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _client.Core.Ended);
        using var outage = _client.Settings.Timeout is null
            ? _client.Core.Caller.LimitOutage(_client.Settings, limit)
            : null;
        using var guard = _client.Core.Caller.Guard(_client.Settings, limit);
        if (_client.Settings.Timeout is { } timeout)
        {
            TimeLimits.CancelAfter(limit, timeout);
        }

        // A login costs the member a password check, which is too much for each renewal.
        var settings = _client.Settings with { KeepsToken = true };
        GrpcException? last = null;
        try
        {
            while (true)
            {
                try
                {
                    var answer = await AskOnceAsync(id, settings, guard, limit.Token).ConfigureAwait(false);
                    return answer.TTL > 0
                        ? answer
                        : throw new EtcdException(StatusCode.NotFound, EtcdErrors.LeaseNotFound);
                }
                catch (GrpcException problem) when (problem.Code is StatusCode.Unavailable or StatusCode.Internal)
                {
                    last = problem;
                }
                catch (GrpcException problem)
                    when (settings.KeepsToken && _client.Core.Caller.IsOwnTokenRefused(problem, settings))
                {
                    settings = _client.Settings;
                }
                catch (GrpcException problem)
                {
                    throw RetryingCaller.Translated(problem);
                }

                await Task.Delay(_client.Options.RetryPause, _client.Options.Time, limit.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            ObjectDisposedException.ThrowIf(_client.Core.Ended.IsCancellationRequested, typeof(EtcdClient));
            throw outage?.Failure ?? guard?.Failure ?? EtcdException.DeadlineExceeded(last);
        }
    }

    /// <inheritdoc cref="ILeaseClient.KeepAlive"/>
    public LeaseKeepAlive KeepAlive(long id) => _client.Core.KeepAlive(_client.Settings.Token, id);

    /// <inheritdoc/>
    public async IAsyncEnumerable<LeaseKeepAliveResponse> KeepAliveAsync(
        long id, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var keepAlive = KeepAlive(id);
        await using (keepAlive.ConfigureAwait(false))
        {
            await foreach (var answer in keepAlive.ReadAllAsync(cancellationToken).ConfigureAwait(false))
            {
                yield return answer;
            }
        }
    }

    ILeaseKeepAlive ILeaseClient.KeepAlive(long id) => KeepAlive(id);

    private async Task<LeaseKeepAliveResponse> AskOnceAsync(
        long id, CallSettings settings, QuorumGuard? guard, CancellationToken cancellationToken)
    {
        var (call, endpoint) = await _client.Core.Caller.OpenAsync(
            LeaseKeeper.Path, LeaseKeepAliveResponse.Parser, settings, cancellationToken).ConfigureAwait(false);
        guard?.Attempt(endpoint);
        using var movable = CancellationTokenSource.CreateLinkedTokenSource(
            cancellationToken, settings.Endpoint is null ? endpoint.Abandoned : default);
        using (call)
        {
            try
            {
                await call.WriteAsync(new LeaseKeepAliveRequest { ID = id }, movable.Token).ConfigureAwait(false);
                await foreach (var answer in call.ReadAllAsync(movable.Token).ConfigureAwait(false))
                {
                    return answer;
                }

                throw new GrpcException(new Status(StatusCode.Unavailable, "EOF"));
            }
            catch (GrpcException problem)
            {
                _client.Core.Caller.Ended(endpoint, problem);
                throw;
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                throw RetryingCaller.LeftAt(endpoint);
            }
        }
    }
}
