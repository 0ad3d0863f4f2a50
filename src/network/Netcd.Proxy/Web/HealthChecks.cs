using Google.Protobuf;
using Netcd.Client;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Calls;
using Netcd.Proxy.Kv;

namespace Netcd.Proxy.Web;

/// <summary>Checks whether the members answer through this proxy. Source: server/proxy/grpcproxy/health.go.</summary>
/// <param name="members">The key-value operations for the proxy's clients.</param>
/// <param name="self">A client of this proxy itself; null if it advertises no address.</param>
internal sealed class HealthChecks(IKeyValues members, EtcdClient? self)
{
    private const string Key = "a";

    private static readonly TimeSpan GetLimit = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WatchLimit = TimeSpan.FromSeconds(3);

    /// <summary>Returns the reason why the members are not healthy; null if they are.</summary>
    public Task<string?> FindMembersProblemAsync(CancellationToken cancellation) => GetAsync(
        limit => members.RangeAsync(
            new RangeRequest { Key = ByteString.CopyFromUtf8(Key) }, ForwardedCaller.Nobody, limit),
        cancellation);

    /// <summary>Returns the reason why the proxy is not healthy; null if it is.</summary>
    public async Task<string?> FindProxyProblemAsync(CancellationToken cancellation)
    {
        if (self is null)
        {
            return "no connection to proxy";
        }

        return await GetAsync(limit => self.Kv.GetAsync(Key, cancellationToken: limit), cancellation)
            ?? await WatchAsync(self, cancellation);
    }

    private static async Task<string?> GetAsync(
        Func<CancellationToken, Task> get, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(GetLimit);
        try
        {
            await get(limit.Token);
            return null;
        }
        catch (EtcdException problem)
        {
            return problem.Is(EtcdErrors.PermissionDenied) ? null : $"GET ERROR:{problem.Message}";
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return "GET ERROR:context deadline exceeded";
        }
    }

    private static async Task<string?> WatchAsync(EtcdClient self, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(WatchLimit);
        try
        {
            await foreach (var _ in self.Watch.WatchAsync(
                Key, new WatchOptions { CreatedNotify = true }, limit.Token))
            {
                return null;
            }

            return null;
        }
        catch (EtcdException)
        {
            // Any answer shows that the proxy works.
            return null;
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return "WATCH TIMEOUT";
        }
    }
}
