using Netcd.Conformance.Auth;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Proto.Auth;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Takeover;

/// <summary>Older releases of etcd acknowledge transactions for which the user lacks a permission.</summary>
public sealed class TransactionAgreementTests
{
    private const string Warning = "denied a transaction that etcd before";

    [Theory]
    [InlineData(ServerKind.Go3516, true)]
    [InlineData(ServerKind.Go,     false)]
    public async Task Netcd_applies_them_like_its_neighbour_and_denies_them_to_its_own_clients(ServerKind kind, bool isAllowed)
    {
        await using var cluster = await StartAsync(kind);
        var go = cluster.Members[0];
        await AskAsync(go, isAllowed);
        var netcd = await MemberSteps.JoinAsync(cluster, go, ServerKind.Netcd);
        await AskAsync(go, isAllowed);
        await AskAsync(netcd, isAllowed: false);
        await cluster.AssertSameHashesAsync();
    }

    [Fact]
    public async Task A_swapped_member_warns_of_those_that_it_has_missed()
    {
        await using var cluster = await StartAsync(ServerKind.Go3516, ServerKind.Go3516, ServerKind.Go3516);
        var (go, swapped) = (cluster.Members[0], cluster.Members[2]);
        await cluster.MoveLeaderAsync(go);
        await swapped.StopAsync();
        await AskAsync(go, isAllowed: true);
        swapped.Kind = ServerKind.Netcd;
        await swapped.StartAsync();
        await Eventually.UntilAsync(
            "there is no warning", () => Task.FromResult(swapped.Server.Log.Contains(Warning, StringComparison.Ordinal)));
    }

    private static async Task<EtcdCluster> StartAsync(params ServerKind[] kinds)
    {
        var cluster = await EtcdCluster.StartAsync(new ClusterOptions(kinds) { Flags = ["--bcrypt-cost=4", MemberSteps.AtOnce] });
        try
        {
            var client = cluster.Members[0].Client;
            await client.GrantAsync(ttl: 600, id: 1);
            await client.PutAsync("foreign", "v", lease: 1);
            var setup = new AuthCalls(client);
            foreach (var name in new[] { "root", "writer" })
            {
                await setup.AddUserAsync(name, "pw");
                await setup.AddRoleAsync(name);
                await setup.GrantRoleAsync(name, name);
            }

            await setup.PermitAsync("writer", new Permission { Key = V3Client.Bytes("own"), PermType = Permission.Types.Type.Write });
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    private static async Task AskAsync(ManagedMember member, bool isAllowed)
    {
        var calls = new AuthCalls(member.Client);
        await calls.CallAsync("Auth/AuthEnable", new AuthEnableRequest());
        var root = await calls.LoginAsync("root", "pw");
        calls.Token = await calls.LoginAsync("writer", "pw");
        RequestOp[] operations =
        [
            new() { RequestPut = new PutRequest { Key = V3Client.Bytes("own"), PrevKv = true } },
            new() { RequestPut = new PutRequest { Key = V3Client.Bytes("own"), Lease = 1 } },
            new() { RequestTxn = new TxnRequest { Success = { new RequestOp { RequestPut = new() { Key = V3Client.Bytes("other") } } } } },
        ];
        foreach (var operation in operations)
        {
            var answer = await calls.AskAsync("KV/Txn", new TxnRequest { Success = { operation } });
            Assert.Contains(isAllowed ? "OK" : "permission denied", answer, StringComparison.Ordinal);
        }

        calls.Token = root;
        await calls.CallAsync("Auth/AuthDisable", new AuthDisableRequest());
    }
}
