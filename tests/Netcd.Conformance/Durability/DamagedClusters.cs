using System.Net;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Durability;

/// <summary>Sets up clusters with a value that a test can damage in the file.</summary>
internal static class DamagedClusters
{
    public const string Key = "alice";
    public const string Right = "balance=1000";
    public const string Wrong = "balance=9000";
    public const string Repaired = "repaired the database with a peer's copy";
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    public static async Task<ManagedMember> AddAsync(EtcdCluster cluster, params string[] flags)
    {
        var joiner = cluster.Add(ServerKind.Netcd);
        await new Etcdctl(cluster.Members[0].ClientUrl).OkAsync(["member", "add", joiner.Name, $"--peer-urls={joiner.PeerUrl}", .. flags]);
        (joiner.JoinsExisting, joiner.InitialCluster) = (true, string.Join(',', cluster.Members.Select(static one => $"{one.Name}={one.PeerUrl}")));
        return joiner;
    }

    // After its next start, the member's log begins after all that has been written so far.
    public static async Task ForgetLogAsync(ManagedMember member)
    {
        var written = (await member.Client.StatusAsync()).RaftIndex;
        await Eventually.UntilAsync("no snapshot was saved", async () =>
        {
            await member.Client.PutAsync("filler", "v");
            return Directory.GetFiles(member.DataDirectory + "/member/snap", "*.snap").Any(path => Convert.ToUInt64(path[^21..^5], 16) > written);
        });
        await member.Client.PutAsync("filler", "v");
        await member.Client.DefragmentAsync();
    }

    public static async Task<EtcdCluster> StartAsync(ClusterOptions options)
    {
        var cluster = await EtcdCluster.StartAsync(options);
        try
        {
            await cluster.Members[0].Client.PutAsync(Key, Right);
            await cluster.Members[0].Client.PutAsync("bob", "sound");

            // After that, the page with the value is not copied any more.
            await cluster.Members[0].Client.PutAsync("large", new string('v', 9000));
            foreach (var member in cluster.Members)
            {
                await GetAsync(member.Client);
                await member.Client.DefragmentAsync();
            }

            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    public static async Task<string> GetAsync(V3Client client, bool isSerializable = false) =>
        Assert.Single((await client.RangeAsync(new RangeRequest { Key = V3Client.Bytes(Key), Serializable = isSerializable })).Kvs)
            .Value.ToStringUtf8();

    public static async Task<string> PageAsync(ManagedMember member, string path, HttpStatusCode status = HttpStatusCode.OK)
    {
        using var http = new HttpClient();
        using var response = await http.GetAsync(new Uri($"{member.ClientUrl}/{path}"));
        Assert.Equal(status, response.StatusCode);
        return await response.Content.ReadAsStringAsync();
    }
}
