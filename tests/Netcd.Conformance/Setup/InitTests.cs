using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Setup;

public sealed class InitTests
{
    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task One_copy_and_one_start_for_each_machine_give_a_cluster_with_mutual_TLS(ServerKind kind)
    {
        await using var cluster = new FolderCluster(kind);
        await cluster.InitAsync("abc");

        await cluster.WaitHealthyAsync("abc");

        Assert.Equal(3, (await cluster.CtlAsync("member", "list")).Success.Split(", started, ").Length - 1);
        Assert.Equal(0, await CurlAsync(cluster.ClientUrl('a'), "client-ca.crt", "admin/client.pem"));
        Assert.Equal(0, await CurlAsync(cluster.PeerUrl('a'), "peer-ca.crt", "b/peer.pem"));
        Assert.NotEqual(0, await CurlAsync(cluster.ClientUrl('a'), "client-ca.crt", null));
        Assert.NotEqual(0, await CurlAsync(cluster.ClientUrl('a'), "client-ca.crt", "b/peer.pem"));
        Assert.NotEqual(0, await CurlAsync(cluster.PeerUrl('a'), "peer-ca.crt", "admin/client.pem"));
        Assert.All(
            Directory.GetFiles(cluster.Folder, "*.pem", SearchOption.AllDirectories),
            file => Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, new FileInfo(file).UnixFileMode));

        async Task<int> CurlAsync(string url, string authorities, string? pair) => (await ProcessRunner.RunAsync(
            "curl",
            ["-sf", "--http1.1", "--cacert", $"{cluster.Folder}/a/{authorities}", .. pair is null ? [] : new[] { "--cert", $"{cluster.Folder}/{pair}" }, $"{url}/version"])).ExitCode;
    }
}
