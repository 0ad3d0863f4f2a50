using Netcd.Conformance.Auth;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Xunit.Abstractions;

namespace Netcd.Conformance.Wire;

/// <summary>
/// Requests for every method, in all forms that protobuf allows, go through a netcd member and a Go member of one
/// cluster. Both must stay alive, keep the same data, answer reads alike and log the same bytes.
/// </summary>
public sealed class WireDifferenceTests(ITestOutputHelper output)
{
    private const int RequestsDefault = 10_000;
    private const int SeedDefault = 20261226;

    [Fact]
    public async Task Odd_encodings_of_all_requests_leave_both_programs_alive_and_equal()
    {
        var seed = Counts.Read("NETCD_WIRE_SEED", SeedDefault);
        var requests = Counts.Read("NETCD_WIRE_REQUESTS", RequestsDefault);

        // The long election timeout keeps a busy machine from changing the leader, which would fail requests.
        await using var cluster = await EtcdCluster.StartAsync(new ClusterOptions(ServerKind.Go, ServerKind.Netcd)
        {
            Flags =
            [
                "--unsafe-no-fsync", "--bcrypt-cost=4", "--election-timeout=5000", "--max-wals=0",
            ],
        });
        var (go, netcd) = (cluster.Members[0], cluster.Members[1]);
        var id = (await netcd.Client.StatusAsync()).Header.MemberId;
        await cluster.MoveLeaderAsync(seed % 2 == 0 ? netcd : go);
        var run = new WireRun(go, netcd, (ulong)seed);
        await run.PrepareAsync();
        for (var round = 0; run.Requests < requests; round++)
        {
            await run.RunRoundAsync(hasAuth: round % 4 >= 2, hasAlarm: round % 7 == 6);
        }

        Assert.Empty(WireCall.Methods.Select(method => method.Name).Except(run.Methods, StringComparer.Ordinal));
        Assert.True(go.IsRunning && netcd.IsRunning);
        await Task.WhenAll(go.StopAsync(), netcd.StopAsync());
        Assert.Equal(AuthRecords.Read(go.DataDirectory), AuthRecords.Read(netcd.DataDirectory));
        var compared = LoggedRequests.AssertAlike(netcd.DataDirectory, id);
        Assert.InRange(compared, requests / 50, requests);
        output.WriteLine($"seed {seed}: {run.Requests} requests, {compared} entries with unknown fields are equal");
    }
}
