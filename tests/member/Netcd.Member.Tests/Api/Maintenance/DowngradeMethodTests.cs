using Netcd.Api.Errors;
using Netcd.Api.Maintenance;
using Netcd.Api.Tests.Support;
using Netcd.Proto.EtcdServer;
using Action = Netcd.Proto.EtcdServer.DowngradeRequest.Types.DowngradeAction;

namespace Netcd.Api.Tests.Maintenance;

public sealed class DowngradeMethodTests
{
    [Theory]
    [InlineData("3.5",        true)]
    [InlineData("3.5.0",      true)]
    [InlineData("3.5.9",      true)]
    [InlineData("3.5.0-rc.1", true)]
    [InlineData("3",          false)]
    [InlineData("v3.5",       false)]
    [InlineData("",           false)]
    [InlineData("3.5.",       false)]
    [InlineData("3.5.0.1",    false)]
    public void Versions_are_parsed_like_etcds(string text, bool isFine)
    {
        Assert.Equal(isFine, DowngradeVersion.TryParse(text, out var version));
        Assert.Equal(isFine ? "3.5" : "0.0", version.ToString());
    }

    [Fact]
    public async Task The_target_must_be_one_minor_version_below_the_cluster_version()
    {
        using var api = await TestApi.StartAsync();
        api.Member.ClusterVersionIs = "3.6.0";
        Assert.True(DowngradeVersion.TryParse(api.Member.ClusterVersion, out var cluster));
        var request = new DowngradeRequest { Action = Action.Validate, Version = cluster.ToString() };
        Assert.Equal(
            ErrorTable.For(Refusal.InvalidDowngradeTargetVersion),
            (await api.MaintenanceAsync("Downgrade", request)).Status);
        request.Version = $"{cluster.Major}.{cluster.Minor - 1}.7";
        var response = (await api.MaintenanceAsync("Downgrade", request)).As(DowngradeResponse.Parser);
        Assert.Equal((cluster.ToString(), 1L), (response.Version, response.Header.Revision));
    }

    // Members of this program would have to go back by two versions, so the downgrade would never finish.
    [Theory]
    [InlineData(Action.Validate)]
    [InlineData(Action.Enable)]
    public async Task A_downgrade_that_this_program_does_not_support_is_rejected(Action action)
    {
        using var api = await TestApi.StartAsync();
        Assert.Equal("3.5.0", api.Member.ClusterVersion);
        Assert.Equal(
            ErrorTable.For(Refusal.InvalidDowngradeTargetVersion),
            (await api.MaintenanceAsync("Downgrade", new DowngradeRequest { Action = action, Version = "3.4" })).Status);
        Assert.Equal("", api.Member.DowngradeTarget);
    }

    // An etcd 3.4 member crashes when it applies the request.
    [Fact]
    public async Task A_cluster_of_version_3_4_cannot_be_downgraded()
    {
        using var api = await TestApi.StartAsync();
        api.Member.ClusterVersionIs = "3.4.0";
        var request = new DowngradeRequest { Action = Action.Enable, Version = "3.3" };
        Assert.Equal(
            ErrorTable.For(Refusal.InvalidDowngradeTargetVersion),
            (await api.MaintenanceAsync("Downgrade", request)).Status);
    }

    [Fact]
    public async Task Canceling_without_a_downgrade_succeeds_and_writes_nothing()
    {
        using var api = await TestApi.StartAsync();
        var index = api.Member.CommittedIndex;
        var result = await api.MaintenanceAsync("Downgrade", new DowngradeRequest { Action = Action.Cancel });
        Assert.Equal("3.5", result.As(DowngradeResponse.Parser).Version);
        Assert.Equal(index, api.Member.CommittedIndex);
    }

    [Fact]
    public async Task Enabling_proposes_the_target_with_a_patch_number_and_canceling_removes_it()
    {
        using var api = await TestApi.StartAsync();
        api.Member.ClusterVersionIs = "3.6.0";
        var request = new DowngradeRequest { Action = Action.Enable, Version = "3.5" };
        Assert.Equal(
            "3.6", (await api.MaintenanceAsync("Downgrade", request)).As(DowngradeResponse.Parser).Version);
        Assert.Equal("3.5.0", api.Member.DowngradeTarget);
        Assert.Equal(
            ErrorTable.For(Refusal.DowngradeInProgress), (await api.MaintenanceAsync("Downgrade", request)).Status);
        request = new DowngradeRequest { Action = Action.Cancel };
        Assert.True((await api.MaintenanceAsync("Downgrade", request)).Status.IsOK);
        Assert.Equal("", api.Member.DowngradeTarget);
    }

    // Observed with etcd 3.6.14: the target is one version below the cluster's new one, so the running downgrade is the
    // reason for the error.
    [Theory]
    [InlineData("3.4", Refusal.DowngradeInProgress)]
    [InlineData("3.5", Refusal.InvalidDowngradeTargetVersion)]
    public async Task A_second_downgrade_is_rejected_while_the_first_one_runs(string version, Refusal refusal)
    {
        using var api = await TestApi.StartAsync();
        api.Member.ClusterVersionIs = "3.6.0";
        var request = new DowngradeRequest { Action = Action.Enable, Version = "3.5" };
        Assert.True((await api.MaintenanceAsync("Downgrade", request)).Status.IsOK);
        api.Member.ClusterVersionIs = "3.5.0";
        request.Version = version;
        Assert.Equal(ErrorTable.For(refusal), (await api.MaintenanceAsync("Downgrade", request)).Status);
    }

    [Fact]
    public async Task The_version_format_is_checked_first()
    {
        using var api = await TestApi.StartAsync();
        api.Member.ReadIndexRefusal = Refusal.Timeout;
        var request = new DowngradeRequest { Version = "three" };
        Assert.Equal(
            ErrorTable.For(Refusal.WrongDowngradeVersionFormat),
            (await api.MaintenanceAsync("Downgrade", request)).Status);
        request.Action = (Action)7;
        Assert.Equal(
            ErrorTable.For(Refusal.UnknownMethod), (await api.MaintenanceAsync("Downgrade", request)).Status);
    }
}
