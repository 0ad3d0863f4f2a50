using Netcd.Load.Connections;
using Netcd.Load.GrpcGo;
using Netcd.Proto.EtcdServer;

namespace Netcd.Load.Comparison;

/// <summary>Finds the leader among the endpoints of a cluster that has one.</summary>
internal static class LeaderEndpoint
{
    public static async Task<(Uri Endpoint, ulong Term)> FindAsync(LoadOptions options)
    {
        foreach (var (index, endpoint) in options.Endpoints.Index())
        {
            using var connection = await GoConnection.OpenAsync(new LoadDialer(options, index));
            var status = await connection.CallAsync("Maintenance/Status", new StatusRequest(), StatusResponse.Parser);
            if (status.Leader == status.Header.MemberId)
            {
                return (endpoint, status.RaftTerm);
            }
        }

        throw new LoadException("the cluster has no leader");
    }
}
