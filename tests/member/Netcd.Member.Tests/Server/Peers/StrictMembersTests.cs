using Netcd.Server.Jobs.Changes;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Tests.Leasing;
using Netcd.TestKit;

namespace Netcd.Server.Tests.Peers;

public sealed class StrictMembersTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly ManualTime _time = new();
    private readonly FakeLeaseHost _host = new();
    private readonly FakePeerClient _peers = new();
    private readonly StrictMembers _strict;

    public StrictMembersTests() => _strict = new StrictMembers(_host, _peers, Second, _time);

    [Theory]
    [InlineData("3.6.14", false, true)]
    [InlineData("3.7.1",  true,  true)]
    [InlineData("3.7.1",  false, false)]
    [InlineData("3.8.0",  null,  false)]
    [InlineData(null,     null,  false)]
    public async Task One_member_that_may_run_etcd_3_7_decides(string? version, bool? isNetcd, bool areAbsent)
    {
        var last = _host.Members[^1].PeerUrls[0];
        _peers.Versions = url => Of(url == last ? version : "3.5.30");
        _peers.RunsNetcd = _ => isNetcd;
        Assert.Equal(areAbsent, await _strict.AreAbsentAsync());
    }

    [Fact]
    public async Task Members_are_asked_again_after_a_second_or_a_change_and_keep_their_last_answer()
    {
        _peers.Versions = _ => Of("3.6.14");
        Assert.True(await _strict.AreAbsentAsync());
        Assert.True(await _strict.AreAbsentAsync());
        Assert.Equal(2, _peers.Asked.Count);

        _peers.Versions = _ => null;
        _time.Advance(Second);
        Assert.True(await _strict.AreAbsentAsync());
        Assert.Equal(4, _peers.Asked.Count);

        _peers.Versions = _ => Of("3.7.1");
        _host.Members = [.. _host.Members];
        Assert.False(await _strict.AreAbsentAsync());

        _peers.Versions = _ => null;
        _time.Advance(Second);
        Assert.False(await _strict.AreAbsentAsync());
    }

    private static PeerVersions? Of(string? version) => version is null ? null : new PeerVersions(version, "3.5.0");
}
