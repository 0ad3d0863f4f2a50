using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Setup;

public sealed class InitTests
{
    [Fact]
    public async Task Members_that_have_lost_their_data_found_no_cluster_even_on_new_machines()
    {
        TestKit.Needs.Programs("rsync");
        await using var cluster = new FolderCluster(ServerKind.Netcd);
        var copies = (await cluster.InitAsync("abc")).Split('\n').ToLookup(line => line[..Math.Min(10, line.Length)], StringComparer.Ordinal);
        await cluster.KillAsync("abc");

        // A configuration file takes the place of the flag --start-marks-dir.
        Assert.Contains("start-marks-dir:", await File.ReadAllTextAsync($"{cluster.Folder}/a/etcd.yaml"), StringComparison.Ordinal);

        _ = (await ProcessRunner.RunAsync("sh", ["-ec", string.Join('\n', copies["  rsync -r"])])).Success;
        Directory.Delete($"{cluster.Folder}/../machines/c", recursive: true);
        _ = (await ProcessRunner.RunAsync("sh", ["-ec", copies["  rsync -a"].Last()])).Success;

        foreach (var name in "bc")
        {
            Directory.Delete(cluster.DataDirectory(name), recursive: true);
            await cluster.LaunchAsync(name);
            Assert.Equal(1, await cluster[name].WaitForExitAsync());
            Assert.Contains("must not found its cluster again", cluster[name].Log, StringComparison.Ordinal);
        }
    }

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
