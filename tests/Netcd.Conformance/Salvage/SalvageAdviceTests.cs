using Netcd.Conformance.Disks;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Salvage;

/// <summary>The ways to <c>etcdutl salvage</c>, and what it refuses.</summary>
public sealed class SalvageAdviceTests
{
    [Theory]
    [InlineData("start", "outdated")]
    [InlineData("start", "page")]
    [InlineData("doctor", "outdated")]
    [InlineData("doctor", "page")]
    [InlineData("recover", "outdated")]
    [InlineData("recover", "page")]
    public async Task A_refusal_prints_the_command_that_saves_all_keys(string tool, string damage)
    {
        using var member = new LoneMember(ServerKind.Netcd);
        string[] flags = ["--snapshot-count=20", $"--wal-dir={member.File("the log")}"];
        await member.RunAsync(static client => LoneMember.FillAsync(client, "old", 30), flags);
        File.Copy(member.Database, member.File("earlier"));
        await member.RunAsync(static client => LoneMember.FillAsync(client, "new", 60), flags);
        if (damage == "outdated")
        {
            File.Copy(member.File("earlier"), member.Database, overwrite: true);
        }
        else
        {
            FileDamage.ZeroPagesWith(member.Database, "value of old015");
        }

        var printed = tool == "start"
            ? (await Assert.ThrowsAsync<InvalidOperationException>(() => member.RunAsync(static _ => Task.CompletedTask, flags))).Message
            : await ProcessRunner.RunAsync(Programs.NetcdUtl, [tool, $"--data-dir={member.Data}", flags[1]]) is var run ? run.Output + run.Error : "";
        var start = printed.IndexOf("etcdutl salvage", StringComparison.Ordinal);
        Assert.True(start >= 0, printed);
        var salvaged = (await Salvaged.PasteAsync(printed[start..].Split('\n', '"')[0], member.File(""))).Success;
        Assert.StartsWith("Result: exact.", salvaged, StringComparison.Ordinal);
        _ = (await Salvaged.PasteAsync(salvaged)).Success;
        await using var server = await EtcdServer.StartAsync(ServerKind.Go, member.Data + ".restored", [flags[1] + ".restored", .. Victim.QuickFlags]);
        using var client = new V3Client(server.ClientUrl);
        Assert.Equal(90, (await client.EverythingAsync()).Count);
    }

    [Fact]
    public async Task A_disk_that_fills_at_any_step_gets_a_clear_error_and_keeps_no_file()
    {
        using var member = new LoneMember(ServerKind.Netcd);
        await member.RunAsync(static client => LoneMember.FillAsync(client, "key", 500));
        File.Delete(member.Database);
        FileDamage.Flip(member.Segment, "value of key250");
        await using var disk = await SmallDisk.InMemoryAsync(member.File("disk"), LogFile.BlockBytes);
        ProcessResult run;
        var size = 0;
        do
        {
            await disk.ResizeAsync(size += Math.Max(LogFile.BlockBytes, size / 4));
            run = await Salvaged.TryAsync(member.Data, $"--out={disk.File("out.db")}");
            Assert.True(
                run.ExitCode == 3 || (run.ExitCode == 1 && run.Error.Contains("no space left on device", StringComparison.OrdinalIgnoreCase)), $"{size}: {run}");
            Assert.Equal(run.ExitCode == 3 ? 2 : 0, Directory.GetFileSystemEntries(member.File("disk")).Length);
        }
        while (run.ExitCode == 1);

        Assert.InRange(size, 100_000, int.MaxValue);
        _ = (await Salvaged.PasteAsync(run.Output)).Success;
    }

    [Fact]
    public async Task It_refuses_a_running_member_and_overwrites_nothing()
    {
        using var member = new LoneMember(ServerKind.Go);
        await RefusesAsync("is not a data directory");
        await member.RunAsync(_ => RefusesAsync("is in use"));
        await RefusesAsync("among the member's files", $"--out={member.Database}.new");
        await RefusesAsync("no such file or directory", $"--out={member.File("missing/file")}");
        await RefusesAsync("is not a snapshot", $"--backup={member.Segment}");
        await File.WriteAllTextAsync(member.File("precious"), "mine");
        await RefusesAsync("exists", $"--out={member.File("precious")}");
        Assert.Equal("mine", await File.ReadAllTextAsync(member.File("precious")));
        await File.WriteAllBytesAsync(member.Segment, new byte[10_000]);
        await File.WriteAllBytesAsync(member.Database, new byte[100_000]);
        await RefusesAsync("nothing can be read");

        async Task RefusesAsync(string reason, params string[] flags)
        {
            var run = await Salvaged.TryAsync(member.Data, flags);
            Assert.True(run.ExitCode == 1 && run.Error.Contains(reason, StringComparison.Ordinal), $"{run}");
            Assert.Empty(Directory.GetFileSystemEntries(member.File(""), "data.db*"));
        }
    }
}
