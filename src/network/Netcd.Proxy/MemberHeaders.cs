using Google.Protobuf;
using Netcd.Client;
using Netcd.Proto.EtcdServer;

namespace Netcd.Proxy;

/// <summary>
/// Provides a member's header for the responses that the proxy makes without one. Some clients reconnect whenever the
/// cluster ID changes. Concurrent callers share one request. Thread safe.
/// </summary>
/// <remarks>
/// It asks a member every time. An old header does no harm, because clients cannot continue from these responses.
/// </remarks>
internal sealed class MemberHeaders(EtcdClient client, TimeProvider time)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(2);

    // Members refuse a watch of an empty range with a header. Unlike other calls, this needs no user and no leader.
    private static readonly WatchRequest EmptyWatch = new()
    {
        CreateRequest = new WatchCreateRequest { Key = ByteString.CopyFrom(2), RangeEnd = ByteString.CopyFrom(1) },
    };

    private readonly Lock _lock = new();

    // The last request. Guarded by _lock.
    private Task<ResponseHeader> _asked = Task.FromResult(new ResponseHeader());

    /// <summary>
    /// Returns a header that the caller may change. If no member answers in time, it is the last one received, or
    /// empty if there is none.
    /// </summary>
    public async Task<ResponseHeader> GetAsync(CancellationToken cancellation)
    {
        Task<ResponseHeader> asked;
        lock (_lock)
        {
            if (_asked is { IsCompleted: true } last)
            {
                _asked = Task.Run(async () => await AskAsync() ?? await last, CancellationToken.None);
            }

            asked = _asked;
        }

        return (await asked.WaitAsync(cancellation)).Clone();
    }

    private async Task<ResponseHeader?> AskAsync()
    {
        using var limit = new CancellationTokenSource(Limit, time);

        // A learner, or a member that has just stopped, fails the stream. The next one goes to another endpoint.
        for (var attempt = 0; attempt < client.Endpoints.Count && !limit.IsCancellationRequested; attempt++)
        {
            try
            {
                using var stream = await client.OpenStreamAsync(
                    "/etcdserverpb.Watch/Watch", WatchResponse.Parser, limit.Token);
                await stream.WriteAsync(EmptyWatch, limit.Token);
                await foreach (var refusal in stream.ReadAllAsync(limit.Token))
                {
                    return refusal.Header;
                }
            }
            catch (Exception problem)
                when (problem is EtcdException or OperationCanceledException or ObjectDisposedException)
            {
                // The caller falls back on the last header.
            }
        }

        return null;
    }
}
