using Netcd.Client;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Calls;
using Netcd.Proxy.Ordering;
using Netcd.Proxy.Tests.Support;

namespace Netcd.Proxy.Tests.Ordering;

public sealed class OrderedKeyValuesTests
{
    [Fact]
    public async Task A_request_is_repeated_if_its_response_is_older_than_an_earlier_one()
    {
        var members = new FakeKeyValues(5, 3, 4, 6);
        var ordered = new OrderedKeyValues(members, () => 3);
        Assert.Equal(5, await ReadAsync(ordered));
        Assert.Equal(6, await ReadAsync(ordered));
        Assert.Equal(4, members.Calls);
    }

    [Fact]
    public async Task A_write_sets_the_minimum_revision_and_is_never_repeated()
    {
        var members = new FakeKeyValues(9, 2, 9);
        var ordered = new OrderedKeyValues(members, () => 1);
        await ordered.PutAsync(new PutRequest(), ForwardedCaller.Nobody, CancellationToken.None);
        Assert.Equal(9, await ReadAsync(ordered));
        Assert.Equal(3, members.Calls);
    }

    [Fact]
    public async Task A_read_fails_if_no_member_is_recent_enough()
    {
        var members = new FakeKeyValues(5, 3);
        var ordered = new OrderedKeyValues(members, () => 2);
        await ReadAsync(ordered);
        var problem = await Assert.ThrowsAsync<EtcdException>(() => ReadAsync(ordered));
        Assert.Equal(
            "etcdclient: no cluster members have a revision higher than the previously received revision",
            problem.Description);
        Assert.Equal(1 + 11, members.Calls);
    }

    private static async Task<long> ReadAsync(OrderedKeyValues ordered) =>
        (await ordered.RangeAsync(new RangeRequest(), ForwardedCaller.Nobody, CancellationToken.None)).Header.Revision;
}
