using Netcd.Base;
using Netcd.Server.Jobs.Versions;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Tests.Peers;
using Netcd.State.Machine.Versions;
using Netcd.TestKit;

namespace Netcd.Server.Tests.Versions;

public sealed class VersionMonitorTests
{
    private readonly FakeVersionHost _host = new();
    private readonly FakePeerClient _peers = new();
    private readonly VersionMonitor _monitor;

    public VersionMonitorTests() => _monitor = new VersionMonitor(
        _host, _peers, new Release(3, 6), TimeSpan.FromSeconds(7), new ManualTime(), log: null);

    [Fact]
    public async Task The_leader_takes_the_lowest_version_of_all_members()
    {
        _peers.Versions = url => new PeerVersions(url == "http://m3" ? "3.5.30" : "3.6.14", "not_decided");
        await _monitor.SettleAsync();
        Assert.Equal(["3.5.0"], _host.Proposed);
        Assert.Equal(["http://m2", "http://m3"], _peers.Asked.Order());
    }

    [Fact]
    public async Task A_member_that_does_not_answer_leaves_a_new_cluster_at_the_lowest_version_until_it_does()
    {
        _peers.Versions = url => url == "http://m3" ? null : new PeerVersions("3.6.14", "not_decided");
        await _monitor.SettleAsync();
        await _monitor.SettleAsync();
        _peers.Versions = _ => new PeerVersions("3.6.14", "3.0.0");
        await _monitor.SettleAsync();
        Assert.Equal(["3.0.0", "3.6.0"], _host.Proposed);
    }

    [Fact]
    public async Task A_new_leader_keeps_the_version_that_it_has_yet_to_apply()
    {
        _host.Unapplied = "3.6.0";
        _peers.Versions = url => url == "http://m3" ? null : new PeerVersions("3.6.14", "3.6.0");
        await _monitor.SettleAsync();
        Assert.Empty(_host.Proposed);
    }

    [Theory]
    [InlineData("3.7.0", "3.7.1",  "3.7.0",       "3.7.1",  "3.7.0")]
    [InlineData("3.7.0", "3.7.1",  "3.7.0",       "3.6.14", "3.6.0")]
    [InlineData("3.6.0", "3.6.14", "3.6.0",       "3.5.30", "3.5.0")] // The late member decides.
    [InlineData("3.7.0", "3.6.14", "not_decided", "3.7.1",  "3.6.0")] // Released netcd cannot wait for it.
    [InlineData("3.5.0", "3.7.1",  "3.5.0",       "3.4.23", "3.4.0")]
    [InlineData("3.5.0", "3.7.1",  "3.5.0",       "3.7.1",  "3.6.0")] // Raised as far as the flag allows.
    [InlineData("3.4.0", "3.5.30", "not_decided", "3.7.1",  "3.4.0 3.5.0")]
    public async Task The_version_of_a_restored_backup_gets_into_the_log(
        string restored, string early, string earlyCluster, string late, string expected)
    {
        (_host.ClusterVersion, _host.IsVersionRestored) = (restored, true);
        _peers.Versions = url => url == "http://m3" ? null : new PeerVersions(early, earlyCluster);
        await _monitor.SettleAsync();
        _peers.Versions = url => new PeerVersions(url == "http://m3" ? late : early, earlyCluster);
        await _monitor.SettleAsync();
        await _monitor.SettleAsync();
        Assert.Equal(expected.Split(' '), _host.Proposed);
    }

    [Fact]
    public async Task The_next_url_is_tried_when_one_does_not_answer()
    {
        _host.Members = [TestMembers.Of(1), TestMembers.Of(2) with { PeerUrls = ["http://x", "http://y"] }];
        _peers.Versions = url => url == "http://y" ? new PeerVersions("3.5.1", "3.5.0") : null;
        await _monitor.SettleAsync();
        Assert.Equal(["3.5.0"], _host.Proposed);
    }

    [Theory]
    [InlineData("3.x.1")]
    [InlineData("")]
    public async Task An_invalid_version_changes_nothing(string version)
    {
        _host.ClusterVersion = "3.5.0";
        _peers.Versions = _ => new PeerVersions(version, "3.5.0");
        await _monitor.SettleAsync();
        Assert.Empty(_host.Proposed);
    }

    [Theory]
    [InlineData("3.5.30", true,  true)]
    [InlineData("3.5.30", false, false)]
    [InlineData("3.6.14", true,  false)]
    [InlineData(null,     true,  false)]
    public async Task Members_of_an_older_release_are_found_if_they_have_started(
        string? version, bool isStarted, bool expected)
    {
        _host.Members = [TestMembers.Of(1), TestMembers.Of(2, isStarted: isStarted)];
        _peers.Versions = _ => version is null ? null : new PeerVersions(version, "3.5.0");
        Assert.Equal(expected, await _monitor.HasMemberBelowAsync(Release.FirstWithLearnersMax));
    }

    [Fact]
    public async Task Followers_ask_nobody()
    {
        _host.Leader = new MemberId(2);
        await _monitor.SettleAsync();
        await _monitor.EndDowngradeAsync();
        Assert.Empty(_peers.Asked);
    }

    [Fact]
    public async Task A_leader_that_is_deposed_while_asking_proposes_nothing()
    {
        _peers.Versions = _ =>
        {
            _host.Leader = new MemberId(2);
            return new PeerVersions("3.6.14", "3.5.0");
        };
        await _monitor.SettleAsync();
        Assert.Empty(_host.Proposed);
    }

    [Fact]
    public async Task A_downgrade_lowers_the_cluster_version_and_ends_when_no_member_runs_a_higher_one()
    {
        _host.ClusterVersion = "3.6.0";
        _host.DowngradeTarget = "3.5.0";
        _peers.Versions = _ => new PeerVersions("3.6.14", "3.6.0");
        await _monitor.SettleAsync();
        await _monitor.EndDowngradeAsync();
        Assert.Equal(["3.5.0"], _host.Proposed);
        _host.Members = [TestMembers.Of(2), TestMembers.Of(3)];
        _peers.Versions = _ => new PeerVersions("3.5.30", "3.5.0");
        await _monitor.EndDowngradeAsync();
        Assert.Equal(["3.5.0", "end"], _host.Proposed);
    }
}
