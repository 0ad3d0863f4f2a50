using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Setup;

public sealed class RotationTests
{
    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task A_step_waits_until_the_members_have_the_files_of_the_step_before(ServerKind kind)
    {
        await using var cluster = new FolderCluster(kind);
        await cluster.InitAsync("a");
        var trusted = await File.ReadAllTextAsync($"{cluster.Folder}/a/peer-ca.crt");

        await AssertRefusedAsync("Make new CAs");
        Assert.Equal(trusted, await File.ReadAllTextAsync($"{cluster.Folder}/a/peer-ca.crt"));
        Assert.Contains("Step 1 of 3 is done.", (await cluster.CertsAsync("rotate-ca", "--yes")).Success, StringComparison.Ordinal);
        Assert.Contains("done already", (await cluster.CertsAsync("rotate-ca", "--yes", "--step=1")).Success, StringComparison.Ordinal);
        await AssertRefusedAsync("the peer port of a=127.0.0.1 does not trust the new CA", "--yes");
        cluster.Copy('a');
        if (kind == ServerKind.Go)
        {
            await AssertRefusedAsync("the client port of a=127.0.0.1 does not trust the new CA", "--yes");
            await cluster.StartAsync("a");
        }

        Assert.Contains("2 of 2 ports are ready", (await cluster.CertsAsync("rotate-ca", "--yes")).Success, StringComparison.Ordinal);
        await cluster.WaitHealthyAsync("a");
        await AssertRefusedAsync("has a certificate of another CA", "--yes");
        cluster.Copy('a');
        Assert.Contains("2 of 2 ports are ready", (await cluster.CertsAsync("rotate-ca", "--yes")).Success, StringComparison.Ordinal);
        await cluster.WaitHealthyAsync("a");

        async Task AssertRefusedAsync(string text, params string[] flags)
        {
            var result = await cluster.CertsAsync(["rotate-ca", .. flags]);
            Assert.Contains(text, result.Output, StringComparison.Ordinal);
            Assert.Equal(1, result.ExitCode);
        }
    }

    [Fact]
    public async Task Renewal_keeps_the_mode_of_a_file_and_follows_its_link()
    {
        await using var cluster = new FolderCluster(ServerKind.Netcd);
        await cluster.InitAsync("a");
        var (link, target) = ($"{cluster.Folder}/admin/client.pem", $"{cluster.Folder}/elsewhere.pem");
        const UnixFileMode Shared = UnixFileMode.UserRead | UnixFileMode.GroupRead;
        File.Move(link, target);
        File.CreateSymbolicLink(link, target);
        var before = await File.ReadAllTextAsync(target);
        _ = (await ProcessRunner.RunAsync("chmod", ["440", target])).Success;

        _ = (await cluster.CertsAsync("renew")).Success;

        Assert.Equal((target, Shared), (new FileInfo(link).LinkTarget, new FileInfo(target).UnixFileMode));
        Assert.NotEqual(before, await File.ReadAllTextAsync(target));
        await cluster.WaitHealthyAsync("a");
    }
}
