using Netcd.Disk;
using Netcd.Network.Tests;
using Netcd.TestKit;
using Netcd.Wal;

namespace Netcd.Server.Tests.Boot;

/// <summary>What <c>--wal-dir</c> does to the directory that it names, on a real file system.</summary>
[Collection(AloneCollection.Name)]
public sealed class LogDirectoryTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("ssd")]
    [InlineData("link")]
    [InlineData("data")]
    [InlineData("data/member")]
    [InlineData("data/member/snap")]
    [InlineData("")]
    public async Task A_new_log_leaves_all_other_files(string wal)
    {
        Directory.CreateSymbolicLink(_directory.File("link"), Directory.CreateDirectory(_directory.File("ssd")).FullName);
        string[] others = [$"./{wal}/backups/monday.db", $"./{wal}/0.wal", $"./{wal}/0.snap", $"./{wal}/tmp-copy.db", $"./{wal}.tmp/notes"];
        Array.ForEach(others, Write);
        await PutAsync(wal);
        FilePurger.Purge(RealDisk.Instance, _directory.File(wal), ".wal", 1, onlyUnlocked: true);

        using var again = await StartAsync(wal);
        Assert.Equal("v", again.Get("k"));
        Assert.All(others, name => Assert.Equal("mine", File.ReadAllText(_directory.File(name))));
        Assert.NotNull(new DirectoryInfo(_directory.File("link")).LinkTarget);
    }

    [Fact]
    public async Task A_file_with_the_name_of_a_spare_segment_is_not_overwritten()
    {
        Write("ssd/1.tmp");
        var error = await Assert.ThrowsAsync<IOException>(() => StartAsync("ssd"));
        Assert.Contains("would overwrite", error.Message, StringComparison.Ordinal);
        Assert.Equal("mine", File.ReadAllText(_directory.File("ssd/1.tmp")));
    }

    [Theory]
    [InlineData(null,  "ssd")]
    [InlineData(null,  "data")]
    [InlineData(null,  "it's $(new)/wal")]
    [InlineData("OLD", null)]
    [InlineData("OLD", "ssd")]
    public async Task A_member_without_its_log_is_refused_with_the_command_that_moves_it(string? before, string? after)
    {
        await PutAsync(before);
        var message = (await Assert.ThrowsAsync<MemberStartException>(() => StartAsync(after))).Message;
        var command = message[message.IndexOf("mkdir", StringComparison.Ordinal)..message.IndexOf(" && sync", StringComparison.Ordinal)];
        using var shell = System.Diagnostics.Process.Start("sh", ["-c", $"cd {_directory.File("")} && {command}"]);
        await shell.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(1));

        using var moved = await StartAsync(after);
        await moved.PutAsync("k2", "v2");
        Assert.Equal(("v", "v2"), (moved.Get("k"), moved.Get("k2")));
    }

    private void Write(string name)
    {
        var file = new FileInfo(_directory.File(name));
        file.Directory?.Create();
        File.WriteAllText(file.FullName, "mine");
    }

    private async Task PutAsync(string? wal)
    {
        using var member = await StartAsync(wal);
        await member.PutAsync("k", "v");
    }

    private Task<TestMember> StartAsync(string? wal) => TestMember.StartAsync(change: options => options with
    {
        Disk = RealDisk.Instance,
        DataDirectory = _directory.File("data"),
        WalDirectory = wal is null ? null : _directory.File(wal),
        Wal = new WalOptions { SegmentSizeBytes = 64 * 1024, ZeroAheadBytes = 4096, ZeroNextBytes = 4096 },
    });
}
