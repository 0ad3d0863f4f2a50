using Netcd.Client;
using Netcd.Conformance.Cluster;
using Netcd.TestKit;

namespace Netcd.Conformance.ClientLibrary.BadDay;

/// <summary>What the programs know of a cluster.</summary>
internal sealed record FaultScene(EtcdCluster Cluster, ManagedMember Victim)
{
    public const int TtlSeconds = 10;

    /// <summary>Without pings, which would end the connection to a paused member after 20 s.</summary>
    public string ConnectionString => $"{string.Join(',', Cluster.Members.Select(one => one.ClientUrl))};KeepAliveTime=0";

    public EtcdClientOptions Options => EtcdClientOptions.Parse(ConnectionString);

    /// <summary>Returns a client that knows only the member that will fail.</summary>
    public EtcdClient AtVictim() => new(Options with { Endpoints = [Victim.ClientUrl] });

    /// <summary>Gives a client all endpoints. Its streams stay where they are.</summary>
    public void Spread(EtcdClient client) => client.SetEndpoints(Options.Endpoints);

    /// <summary>Waits until so many calls in a row succeed that each endpoint would have had several.</summary>
    public static async Task UntilSteadyAsync(Func<Task> call)
    {
        var streak = 0;
        await Eventually.UntilAsync("calls keep failing", async () =>
        {
            try
            {
                for (; streak < 12; streak++)
                {
                    await call();
                }
            }
            catch (EtcdException)
            {
                streak = 0;
            }

            return streak > 0;
        });
    }
}
