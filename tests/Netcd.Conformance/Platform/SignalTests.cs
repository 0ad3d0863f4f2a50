using System.Globalization;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Platform;

/// <summary>Signals have the same effect on a member as on programs written in Go.</summary>
public sealed class SignalTests
{
    // SIGUSR1, SIGUSR2, SIGPIPE, SIGALRM, SIGXCPU, SIGXFSZ, SIGVTALRM, SIGPROF, SIGWINCH, SIGIO, SIGPWR, and two
    // real-time signals.
    private static readonly int[] Signals = [10, 12, 13, 14, 24, 25, 26, 27, 28, 29, 30, 35, 64];

    [Theory]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Netcd)]
    public async Task A_member_ignores_the_signals_that_etcd_ignores(ServerKind kind)
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(kind, directory.File("data"));
        using var client = new V3Client(server.ClientUrl);
        var id = server.ProcessId.ToString(CultureInfo.InvariantCulture);
        foreach (var signal in Signals)
        {
            Assert.Equal(0, (await ProcessRunner.RunAsync("kill", [$"-{signal}", id])).ExitCode);
            await client.PutAsync("signal", $"{signal}");
        }

        Assert.False(server.HasExited);
    }

    /// <summary>A shell makes programs that a script starts in the background ignore both signals.</summary>
    [Theory]
    [InlineData(ServerKind.Go, "INT", 130)]
    [InlineData(ServerKind.Go, "QUIT", 2)]
    [InlineData(ServerKind.Netcd, "INT", 130)]
    [InlineData(ServerKind.Netcd, "QUIT", 2)]
    public async Task A_member_in_the_background_of_a_script_obeys_signals(ServerKind kind, string signal, int exitCode)
    {
        using var directory = new TemporaryDirectory();
        await using var member = LocalMember.LaunchUnder(
            ["bash", "-c", "trap '' INT QUIT; exec \"$@\"", "bash"], directory.File("data"), kind);
        await member.WaitReadyAsync();
        Assert.Equal(0, (await ProcessRunner.RunAsync("kill", [$"-{signal}", $"{member.ProcessId}"])).ExitCode);
        Assert.Equal(exitCode, await member.WaitForExitAsync());
        Assert.Equal(signal == "QUIT", member.Log.Contains("SIGQUIT: quit", StringComparison.Ordinal));
    }

    [Fact]
    public async Task SIGQUIT_prints_what_each_loop_is_doing()
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        Assert.Equal(0, (await ProcessRunner.RunAsync("kill", ["-QUIT", $"{server.ProcessId}"])).ExitCode);
        await server.WaitForExitAsync();
        foreach (var loop in new[] { "raft", "log writer", "apply", "upkeep", "housekeeping", "log reader" })
        {
            Assert.Matches($"\n{loop}: (waiting for work after|working; )", server.Log);
        }
    }

    [Theory]
    [InlineData("TERM", 143)]
    [InlineData("INT", 130)]
    [InlineData("HUP", 129)]
    [InlineData("QUIT", 2)]
    public async Task A_stop_leaves_no_files_in_the_temporary_directory(string signal, int exitCode)
    {
        using var directory = new TemporaryDirectory();
        var temporary = Directory.CreateDirectory(directory.File("tmp")).FullName;
        await using var member = LocalMember.LaunchUnder(["env", $"TMPDIR={temporary}"], directory.File("data"));
        await member.WaitReadyAsync();
        Assert.NotEmpty(Directory.GetFiles(temporary));
        Assert.Equal(0, (await ProcessRunner.RunAsync("kill", [$"-{signal}", $"{member.ProcessId}"])).ExitCode);
        Assert.Equal(exitCode, await member.WaitForExitAsync());
        Assert.Empty(Directory.GetFiles(temporary));
    }

    [Theory]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Netcd)]
    public async Task A_member_obeys_a_signal_that_its_parent_had_blocked(ServerKind kind)
    {
        using var directory = new TemporaryDirectory();
        await using var member = LocalMember.LaunchUnder(
            ["env", "--block-signal=TERM"], directory.File("data"), kind);
        await member.WaitReadyAsync();
        Assert.Equal(143, await member.StopAsync());
    }

    /// <summary>The signal is pending before the program starts. etcd loses it.</summary>
    [Fact]
    public async Task A_signal_that_was_pending_at_the_start_ends_process_1()
    {
        using var directory = new TemporaryDirectory();
        await using var member = LocalMember.LaunchUnder(
            [
                "unshare", "--pid", "--fork", "--kill-child", "--mount-proc", "env", "--block-signal=TERM",
                "sh", "-c", "kill -TERM $$; exec \"$@\"", "sh",
            ],
            directory.File("data"));
        Assert.Equal(2, await member.WaitForExitAsync());
        Assert.Empty(member.Log.Trim());
        Assert.False(Directory.Exists(directory.File("data")));
    }

    /// <summary>The member runs as process 1, and waits for its configuration file, which is a pipe.</summary>
    [Theory]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Netcd)]
    public async Task Signals_end_a_member_that_is_still_starting(ServerKind kind)
    {
        Needs.Root();
        foreach (var signal in new[] { "TERM", "INT", "HUP", "QUIT" })
        {
            using var directory = new TemporaryDirectory();
            var temporary = Directory.CreateDirectory(directory.File("tmp")).FullName;
            var pipe = directory.File("configuration");
            Assert.Equal(0, (await ProcessRunner.RunAsync("mkfifo", [pipe])).ExitCode);
            await using var member = EtcdServer.LaunchUnder(
                ["env", $"TMPDIR={temporary}", "unshare", "--pid", "--fork", "--kill-child", "--mount-proc"],
                kind, "", $"--config-file={pipe}");

            // This returns when the member has opened the pipe as well.
            await using var configuration = await Task.Run(
                () => new FileStream(pipe, FileMode.Open, FileAccess.Write, FileShare.ReadWrite));
            var first = (await ProcessRunner.RunAsync("pgrep", ["-P", $"{member.ProcessId}"])).Success.Trim();
            Assert.Equal(0, (await ProcessRunner.RunAsync("kill", [$"-{signal}", first])).ExitCode);
            Assert.Equal(2, await member.WaitForExitAsync());
            Assert.Empty(Directory.GetFiles(temporary));
        }
    }

    /// <summary>On the first process of a container, a signal has no effect unless the program handles it.</summary>
    [Theory]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Netcd)]
    public async Task Signals_end_a_member_that_is_process_1(ServerKind kind)
    {
        foreach (var signal in new[] { "TERM", "INT", "HUP", "QUIT" })
        {
            using var directory = new TemporaryDirectory();
            await using var member = LocalMember.LaunchUnder(
                ["unshare", "--pid", "--fork", "--kill-child", "--mount-proc"], directory.File("data"), kind);
            await member.WaitReadyAsync();
            var first = (await ProcessRunner.RunAsync("pgrep", ["-P", $"{member.ProcessId}"])).Success.Trim();
            Assert.Equal(0, (await ProcessRunner.RunAsync("kill", [$"-{signal}", first])).ExitCode);
            Assert.Equal(signal is "TERM" or "INT" ? 0 : 2, await member.WaitForExitAsync());
        }
    }
}
