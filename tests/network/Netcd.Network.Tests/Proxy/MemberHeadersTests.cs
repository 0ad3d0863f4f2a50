using Netcd.Client;
using Netcd.Testing;

namespace Netcd.Proxy.Tests;

public sealed class MemberHeadersTests
{
    [Fact]
    public async Task The_last_header_is_used_while_no_member_answers()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        var header = (await cluster.Client.Kv.PutAsync("a", "")).Header;
        await using var client = new EtcdClient(cluster.Members[0].Endpoint);
        var headers = new MemberHeaders(client, TimeProvider.System);
        Assert.Equal(header, await headers.GetAsync(CancellationToken.None));
        await cluster.Members[0].StopAsync();
        Assert.Equal(header, await headers.GetAsync(CancellationToken.None));
    }
}
