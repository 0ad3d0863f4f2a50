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

    [Theory]
    [InlineData(ServerKind.Netcd, "ab", "c=127.0.0.3")]
    [InlineData(ServerKind.Netcd, "a", "a=127.0.0.3")]
    [InlineData(ServerKind.Netcd, "a", "c=127.0.0.1")]
    [InlineData(ServerKind.Go, "a", "c=127.0.0.3")]
    public async Task A_member_whose_replacement_was_never_carried_out_is_not_cut_off(ServerKind kind, string names, string successor)
    {
        await using var cluster = new FolderCluster(kind);
        await cluster.InitAsync(names);
        _ = (await cluster.CertsAsync("add-member", successor, "--replace=a")).Success;

        Assert.Equal(1, (await cluster.CertsAsync("rotate-ca", "--yes", "--all-steps")).ExitCode);
        var result = await RefusedAsync(cluster, "would cut off");
        Assert.False(File.Exists($"{cluster.Folder}/ca/peer-2.pem"));
        for (var step = 1; step <= 3; step++)
        {
            result = await FollowAsync(cluster, result);
            Assert.Contains($"Step {step} of 3 is done.", result.Success, StringComparison.Ordinal);
            await cluster.StartAsync(names);
        }

        await cluster.WaitHealthyAsync(names);
    }

    [Fact]
    public async Task A_member_that_never_started_is_removed_as_advised()
    {
        await using var cluster = new FolderCluster(ServerKind.Netcd);
        await cluster.InitAsync("a");
        _ = (await cluster.CtlAsync("member", "add", "b", $"--peer-urls={cluster.PeerUrl('b')}", "--learner")).Success;

        _ = (await FollowAsync(cluster, await RefusedAsync(cluster, "would cut off"))).Success;

        Assert.Equal("a", await cluster.MembersAsync());
    }

    [Fact]
    public async Task An_outdated_copy_of_the_folder_is_refused()
    {
        await using var cluster = new FolderCluster(ServerKind.Netcd);
        await cluster.InitAsync("a");
        _ = (await ProcessRunner.RunAsync("cp", ["-a", cluster.Folder, cluster.Folder + ".old"])).Success;
        _ = (await cluster.CertsAsync("rotate-ca", "--yes", "--all-steps")).Success;
        cluster.Copy('a');
        Directory.Delete(cluster.Folder, recursive: true);
        Directory.Move(cluster.Folder + ".old", cluster.Folder);

        _ = (await FollowAsync(cluster, await RefusedAsync(cluster, "is an outdated copy"))).Success;

        cluster.Copy('a');
        await cluster.WaitHealthyAsync("a");
    }

    [Fact]
    public async Task Silent_members_do_not_count_as_checked()
    {
        await using var cluster = new FolderCluster(ServerKind.Netcd);
        await cluster.InitAsync("ab");
        _ = (await cluster.CertsAsync("rotate-ca", "--yes")).Success;
        cluster.Copy('a');

        await cluster.KillAsync("b");
        var second = await FollowAsync(cluster, await RefusedAsync(cluster, "b could not be checked"));
        await cluster.KillAsync("a");
        var third = await FollowAsync(cluster, await RefusedAsync(cluster, "could not be compared"));

        Assert.Contains("2 of 4 ports are ready", second.Success, StringComparison.Ordinal);
        Assert.Contains("Step 3 of 3 is done.", third.Success, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task The_client_port_sends_the_members_if_the_peer_port_is_out_of_reach(ServerKind kind)
    {
        await using var cluster = new FolderCluster(kind);
        await cluster.InitAsync("a");
        var path = $"{cluster.Folder}/a/etcd.yaml";
        await File.WriteAllTextAsync(path, (await File.ReadAllTextAsync(path)).Replace(
            $"listen-peer-urls: {cluster.PeerUrl('a')}", $"listen-peer-urls: {cluster.PeerUrl('b')}", StringComparison.Ordinal));
        await cluster.StartAsync("a");

        Assert.Contains("has all members", (await cluster.CertsAsync("rotate-ca", "--yes")).Success, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task A_successor_joins_by_the_printed_commands_and_runs_with_the_shared_settings(ServerKind kind)
    {
        await using var cluster = new FolderCluster(kind);
        await cluster.InitAsync("a");
        await File.AppendAllTextAsync($"{cluster.Folder}/a/etcd.yaml", $"wal-dir: {cluster.DataDirectory('a')}-wal\nlog-outputs:\n- stderr\n");
        _ = (await cluster.CertsAsync("add-member", "b=127.0.0.2", "--replace=a")).Success;

        var printed = (await cluster.CertsAsync("add-member", "b=127.0.0.2", "--replace=a")).Success;
        await using var replace = new GuidedCommand(Shell(cluster, printed));
        await cluster.StartWhenAskedAsync(replace, 'b');
        await replace.FinishAsync("Promoted b.");

        Assert.NotEmpty(Directory.GetFiles($"{cluster.DataDirectory('b')}-wal", "*.wal"));
        Assert.Contains("has all members", (await cluster.CertsAsync("rotate-ca", "--yes")).Success, StringComparison.Ordinal);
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

    private static async Task<ProcessResult> RefusedAsync(FolderCluster cluster, string reason)
    {
        var result = await cluster.CertsAsync("rotate-ca", "--yes");
        Assert.True(result.ExitCode == 1 && result.Error.Contains(reason, StringComparison.Ordinal), result.ToString());
        return result;
    }

    private static Task<ProcessResult> FollowAsync(FolderCluster cluster, ProcessResult advice) =>
        ProcessRunner.RunAsync("sh", Shell(cluster, advice.Output));

    // Runs the last block of printed commands. The final --yes stands for the answer at a terminal.
    private static string[] Shell(FolderCluster cluster, string output) =>
    [
        "-ec",
        "export PATH=\"$0:$PATH\" XDG_STATE_HOME=\"$1\"\n"
            + string.Join('\n', output.Split("\n\n")[^1].Split('\n').Where(line => line.StartsWith(' '))) + " --yes",
        new FileInfo(Programs.NetcdUtl).DirectoryName ?? "",
        cluster.Folder + ".state",
    ];
}
