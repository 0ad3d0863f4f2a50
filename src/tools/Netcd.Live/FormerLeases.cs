using System.Text;
using Netcd.Client;
using Netcd.Grpc;
using Netcd.Inspect.Reading;

namespace Netcd.Live;

/// <summary>Tells whether the leases that keys had still run. An answer stays the same from plan to write.</summary>
public sealed class FormerLeases(ClusterReader cluster)
{
    // For more leases than this, one list of all is cheaper.
    private const int QuestionsMax = 8;

    private readonly Dictionary<long, bool> _asked = [];
    private HashSet<long>? _running;

    /// <summary>Whether a key is named after its lease, as those of etcd's locks and elections are.</summary>
    public static bool IsLock(StoredKey key) =>
        key.Lease != 0 && key.Key.Span.EndsWith(Encoding.ASCII.GetBytes($"/{key.Lease:x}"));

    /// <summary>Returns the lease if it runs; 0 if it has ended, or if the user may not ask.</summary>
    public async ValueTask<long> IfRunningAsync(long lease, CancellationToken cancellation)
    {
        if (lease != 0 && _running is null && !_asked.ContainsKey(lease))
        {
            await AskAsync(lease, cancellation);
        }

        return _asked.GetValueOrDefault(lease, _running?.Contains(lease) == true) ? lease : 0;
    }

    private async Task AskAsync(long lease, CancellationToken cancellation)
    {
        var (leases, isLast) = (cluster.Client.Leases, _asked.Count == QuestionsMax);
        try
        {
            if (isLast)
            {
                _running = [.. (await leases.LeasesAsync(cancellation)).Leases.Select(static one => one.ID)];
                return;
            }

            _asked[lease] = (await leases.TimeToLiveAsync(lease, cancellationToken: cancellation)).TTL > 0;
        }
        catch (EtcdException problem) when (problem.Code is StatusCode.PermissionDenied or StatusCode.NotFound)
        {
            // The list needs the permission for the keys of all leases, so the questions go on without it.
            _asked[lease] = false;
            await (isLast ? AskAsync(lease, cancellation) : Task.CompletedTask);
        }
        catch (EtcdException problem)
        {
            throw new StoreReadException(problem.Message, problem);
        }
    }
}
