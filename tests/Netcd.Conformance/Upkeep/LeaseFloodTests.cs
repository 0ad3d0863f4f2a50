using System.Diagnostics;
using Netcd.Conformance.Infrastructure;
using Netcd.Grpc.Client;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Upkeep;

/// <summary>
/// Many leases that expire at the same time are all revoked during writes, and faster than by etcd, which revokes a
/// thousand per second. <c>bench/run lease-flood</c> uses the full number.
/// </summary>
public sealed class LeaseFloodTests
{
    private const int Leases = 10_000;

    [Fact]
    public async Task Leases_that_expire_together_are_revoked_during_writes()
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        using var client = new V3Client(server.ClientUrl, timeLimit: TimeSpan.FromMinutes(2));
        var writes = 0;
        using var stop = new CancellationTokenSource();
        var steady = WriteAsync();
        await Parallel.ForEachAsync(
            Enumerable.Range(1, Leases),
            new ParallelOptions { MaxDegreeOfParallelism = 100 },
            async (id, _) =>
            {
                // Short enough that the first leases expire while the last are granted, so that revocations and writes
                // overlap.
                await client.GrantAsync(5, id);
                await PutAsync(client, id);
            });
        var clock = Stopwatch.StartNew();
        while (await CountAsync(client) > 0)
        {
            await client.PutAsync("beside", "v");
            Assert.True(clock.Elapsed < TimeSpan.FromMinutes(3), "leases are left");
        }

        Assert.Empty((await client.LeasesAsync()).Leases);
        await stop.CancelAsync();
        await steady;
        Assert.True(writes > 10, $"only {writes} writes at the same time");

        // Starts before the first lease, because on a slow machine most have expired when the last is granted.
        async Task WriteAsync()
        {
            while (!stop.IsCancellationRequested)
            {
                await client.PutAsync("steady", "v");
                writes++;
            }
        }
    }

    // On a busy machine, a lease may expire before its key is written.
    private static async Task PutAsync(V3Client client, long id)
    {
        try
        {
            await client.PutAsync($"flood/{id}", "v", id);
        }
        catch (GrpcException problem) when (problem.Status.Message == "etcdserver: requested lease not found")
        {
            // One key less to delete.
        }
    }

    private static async Task<long> CountAsync(V3Client client) => (await client.RangeAsync(new RangeRequest
    {
        Key = V3Client.Bytes("flood/"), RangeEnd = V3Client.PrefixEnd("flood/"), CountOnly = true,
    })).Count;
}
