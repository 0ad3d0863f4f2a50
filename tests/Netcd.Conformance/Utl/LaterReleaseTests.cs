using Netcd.Conformance.Ctl;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Utl;

/// <summary>netcd's tools together with other releases of real etcd than their own.</summary>
public sealed class LaterReleaseTests
{
    [ReleaseTheory(ServerKind.Go36, ServerKind.Go37)]
    [InlineData(ServerKind.Go36)]
    [InlineData(ServerKind.Go37)]
    public async Task Etcd_starts_on_the_copy_of_a_young_directory_of_3_5(ServerKind kind)
    {
        using var directory = new TemporaryDirectory();
        Fixtures.Unpack("etcd-3.5.30-crash.tar.gz", directory.Path);
        _ = (await ProcessRunner.RunAsync(
            Programs.NetcdUtl, ["backup", $"--data-dir={directory.File("data")}", $"--backup-dir={directory.File("copy")}"])).Success;
        await using var server = await EtcdServer.StartAsync(kind, directory.File("copy"), "--force-new-cluster");
        string[] flags = [$"--endpoints={server.ClientUrl}", .. Etcdctl.Patience];
        Assert.Single((await CtlTool.Netcd.RunAsync([.. flags, "member", "list"])).Success.TrimEnd().Split('\n'));
        Assert.EndsWith(
            "\"Count\" : 61\n",
            (await CtlTool.Netcd.RunAsync([.. flags, "get", "", "--prefix", "--count-only", "-w=fields"])).Success,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_streamed_get_names_the_release_that_the_server_needs()
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Go, directory.File("data"));
        var result = await CtlTool.Netcd.RunAsync([$"--endpoints={server.ClientUrl}", .. Etcdctl.Patience, "get", "a", "--stream"]);
        Assert.Equal((1, ""), (result.ExitCode, result.Output));
        Assert.EndsWith("--stream needs netcd, or etcd 3.7 or later\n", result.Error, StringComparison.Ordinal);
    }
}
