using Netcd.Conformance.ClientLibrary;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.LongRunning;

/// <summary>etcdctl lock and elect with killed holders, for netcd's tool and the real one.</summary>
public sealed class LockAndElectTests
{
    // A tool that gets no CPU time for this long loses its lock.
    private const string Ttl = "--ttl=12";

    public static TheoryData<ServerKind, string, string> Pairs => new()
    {
        { ServerKind.Netcd, "ours", "ours" },
        { ServerKind.Netcd, "ours", "go" },
        { ServerKind.Go, "go", "ours" },
    };

    [Theory]
    [MemberData(nameof(Pairs))]
    public async Task A_lock_passes_to_the_next_waiter_after_its_holder_is_killed_or_interrupted(
        ServerKind kind, string first, string second)
    {
        await using var one = await OneMember.StartAsync(kind);
        await using var holder = new RunningTool(RunningTool.PathOf(first), one.Url, "lock", "l", Ttl);
        var key = await holder.ReadLineAsync();
        Assert.StartsWith("l/", key, StringComparison.Ordinal);
        await using var waiter = new RunningTool(RunningTool.PathOf(second), one.Url, "lock", "l", Ttl);
        await OneMember.UntilAsync(async () => Seen.Note((await one.KeysAsync("l/")).Count) == 2);
        Assert.Equal(key, (await one.Client.Kv.GetAsync("l/", Client.GetOptions.FirstCreated)).Kvs[0].Key.ToStringUtf8());

        holder.Kill();
        var next = await waiter.ReadLineAsync();
        Assert.NotEqual(key, next);
        Assert.Equal([next], await one.KeysAsync("l/"));

        var end = await waiter.InterruptAsync();
        Assert.Equal((0, ""), (end.ExitCode, end.Error));
        Assert.Empty(await one.KeysAsync("l/"));
    }

    /// <summary>A shell makes programs that a script starts in the background ignore SIGINT.</summary>
    [Theory]
    [InlineData("go", "lock")]
    [InlineData("go", "elect")]
    [InlineData("ours", "lock")]
    [InlineData("ours", "elect")]
    public async Task A_background_tool_of_a_script_releases_its_lock_on_SIGINT(string tool, string command)
    {
        using var directory = new TemporaryDirectory();
        var (text, program) = (directory.File("text"), directory.File("background"));
        await File.WriteAllTextAsync(text, $"#!/bin/sh\ntrap '' INT\nexec '{RunningTool.PathOf(tool)}' \"$@\"\n");
        ProgramFile.Install(text, program);
        await using var one = await OneMember.StartAsync(ServerKind.Netcd);
        string[] arguments = command == "elect" ? [command, "l", "value"] : [command, "l"];
        await using var holder = new RunningTool(program, one.Url, arguments);
        Assert.StartsWith("l/", await holder.ReadLineAsync(), StringComparison.Ordinal);
        Assert.Equal(0, (await holder.InterruptAsync()).ExitCode);
        Assert.Empty(await one.KeysAsync("l/"));
    }

    [Theory]
    [MemberData(nameof(Pairs))]
    public async Task The_next_candidate_leads_after_the_leader_is_killed_or_interrupted(
        ServerKind kind, string first, string second)
    {
        await using var one = await OneMember.StartAsync(kind);
        await using var watcher = new RunningTool(Programs.NetcdCtl, one.Url, "elect", "-l", "e");
        await using var leader = new RunningTool(RunningTool.PathOf(first), one.Url, "elect", "e", "first");
        Assert.StartsWith("e/", await leader.ReadLineAsync(), StringComparison.Ordinal);
        Assert.Equal("first", await leader.ReadLineAsync());

        // Observers receive only the newest leader. Without this wait, the first one could be gone before the observer
        // starts.
        await SeeAsync(watcher, "first");
        await using var next = new RunningTool(RunningTool.PathOf(second), one.Url, "elect", "e", "second");
        await OneMember.UntilAsync(async () => Seen.Note((await one.KeysAsync("e/")).Count) == 2);

        // The session of elect has a TTL of one minute, so the test revokes the killed leader's lease instead of
        // waiting.
        leader.Kill();
        var dead = (await one.Client.Kv.GetAsync("e/", Client.GetOptions.FirstCreated)).Kvs[0];
        await one.Client.Leases.RevokeAsync(dead.Lease);
        Assert.StartsWith("e/", await next.ReadLineAsync(), StringComparison.Ordinal);
        Assert.Equal("second", await next.ReadLineAsync());
        await SeeAsync(watcher, "second");

        var end = await next.InterruptAsync();
        Assert.Equal((0, ""), (end.ExitCode, end.Error));
        Assert.Empty(await one.KeysAsync("e/"));
        Assert.Equal(0, (await watcher.InterruptAsync()).ExitCode);
    }

    private static async Task SeeAsync(RunningTool watcher, string proposal)
    {
        Assert.StartsWith("e/", await watcher.ReadLineAsync(), StringComparison.Ordinal);
        Assert.Equal(proposal, await watcher.ReadLineAsync());
    }

    [Theory]
    [InlineData("ours")]
    [InlineData("go")]
    public async Task Lock_runs_a_command_and_returns_its_exit_code(string tool)
    {
        await using var one = await OneMember.StartAsync(ServerKind.Netcd);
        var ctl = RunningTool.PathOf(tool);
        var good = await RunningTool.RunAsync(
            ctl, one.Url, "lock", "l", "--", "sh", "-c", "echo $ETCD_LOCK_KEY $ETCD_LOCK_REV");
        Assert.Matches("^l/[0-9a-f]+ [0-9]+\n$", good.Success);
        var bad = await RunningTool.RunAsync(ctl, one.Url, "lock", "l", "--", "sh", "-c", "exit 7");
        Assert.Equal((7, "Error: exit status 7\n"), (bad.ExitCode, bad.Error));
        var killed = await RunningTool.RunAsync(ctl, one.Url, "lock", "l", "--", "sh", "-c", "kill -9 $$");
        Assert.Equal((255, "Error: signal: killed\n"), (killed.ExitCode, killed.Error));
        var heedless = await ProcessRunner.RunAsync(
            "sh", ["-c", "trap '' CHLD; exec \"$0\" \"$1\" lock l -- sh -c 'exit 137'", ctl, $"--endpoints={one.Url}"]);
        Assert.Equal((137, "Error: exit status 137\n"), (heedless.ExitCode, heedless.Error));
        var none = await RunningTool.RunAsync(ctl, one.Url, "lock", "l", "no-such-program");
        Assert.Equal(
            (1, "Error: exec: \"no-such-program\": executable file not found in $PATH\n"), (none.ExitCode, none.Error));
        var directory = await ProcessRunner.RunAsync(ctl, [$"--endpoints={one.Url}", "lock", "l", "/tmp"]);
        Assert.Equal((1, "Error: fork/exec /tmp: permission denied\n"), (directory.ExitCode, directory.Error));
        Assert.Empty(await one.KeysAsync("l/"));
    }

    /// <summary>The bytes may be invalid as text. A shell creates them, and od prints them.</summary>
    [Theory]
    [InlineData("ours")]
    [InlineData("go")]
    public async Task Arguments_and_variables_of_a_command_may_contain_any_bytes(string tool)
    {
        const string Script = """
            export BYTES="$(printf 'e\376')"
            exec "$0" "$1" lock "$(printf 'l\375')" -- \
                sh -c 'printf "%s|" "$@" "$BYTES" "${ETCD_LOCK_KEY%/*}" | od -An -v -tx1' sh \
                "$(printf 'a\377\376b')" '' "it's" "$(printf 'x\ny\n.')" "$(printf '\303\244\200')"
            """;
        await using var one = await OneMember.StartAsync(ServerKind.Netcd);
        var answer = await ProcessRunner.RunAsync(
            "sh", ["-c", Script, RunningTool.PathOf(tool), $"--endpoints={one.Url}"]);
        Assert.Equal(
            "61fffe627c" + "7c" + "697427737c" + "780a790a2e7c" + "c3a4807c" + "65fe7c" + "6cfd7c",
            string.Concat(answer.Success.Where(char.IsAsciiHexDigit)));
        var none = await ProcessRunner.RunAsync(
            "sh",
            ["-c", "exec \"$0\" \"$1\" lock l no-such-program \"$(printf '\\377')\"", RunningTool.PathOf(tool),
                $"--endpoints={one.Url}"]);
        Assert.Equal(
            (1, "Error: exec: \"no-such-program\": executable file not found in $PATH\n"), (none.ExitCode, none.Error));
        Assert.Empty(await one.KeysAsync("l/"));
    }

    [Theory]
    [InlineData("ours")]
    [InlineData("go")]
    public async Task The_TTL_of_a_lock_has_the_limits_of_leases(string tool)
    {
        await using var one = await OneMember.StartAsync(ServerKind.Netcd);
        foreach (var (ttl, code, output, error) in new[]
        {
            ("9000000000", 0, "held\n", ""),
            ("9000000001", 1, "", "Error: etcdserver: too large lease TTL\n"),
            ("99999999999", 1, "", "Error: etcdserver: too large lease TTL\n"),
            ("0", 0, "held\n", ""),
            ("-99999999999", 0, "held\n", ""),
        })
        {
            var answer = await ProcessRunner.RunAsync(
                RunningTool.PathOf(tool), [$"--endpoints={one.Url}", "lock", "l", $"--ttl={ttl}", "echo", "held"]);

            // Before the last line, Go's client logs that it does not retry.
            var last = answer.Error[(answer.Error.TrimEnd('\n').LastIndexOf('\n') + 1)..];
            Assert.Equal((ttl, code, output, error), (ttl, answer.ExitCode, answer.Output, last));
        }

        Assert.Empty(await one.KeysAsync("l/"));
    }

    /// <summary>Without a dial timeout, releasing the lock still has a time limit.</summary>
    [Theory]
    [InlineData("ours", "lock")]
    [InlineData("go", "lock")]
    [InlineData("ours", "elect")]
    public async Task A_lock_is_released_without_a_dial_timeout(string tool, string command)
    {
        await using var one = await OneMember.StartAsync(ServerKind.Netcd);
        string[] arguments = command == "lock" ? ["l"] : ["l", "proposal"];
        await using var holder = new RunningTool(
            RunningTool.PathOf(tool), one.Url, [command, .. arguments, "--dial-timeout=0s"]);
        Assert.StartsWith("l/", await holder.ReadLineAsync(), StringComparison.Ordinal);
        var end = await holder.InterruptAsync();
        Assert.Equal((0, ""), (end.ExitCode, end.Error));
        Assert.Empty(await one.KeysAsync("l/"));
    }

    /// <summary>
    /// On the first signal, the tool tries to release the lock, but the server does not answer. The second signal ends
    /// the tool at once.
    /// </summary>
    [Theory]
    [InlineData("lock")]
    [InlineData("elect")]
    public async Task A_second_signal_ends_a_tool_that_cannot_release_its_lock(string command)
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        string[] arguments = command == "lock" ? ["l"] : ["l", "proposal"];
        await using var holder = new RunningTool(
            Programs.NetcdCtl, server.ClientUrl, [command, .. arguments, "--command-timeout=1h"]);
        Assert.StartsWith("l/", await holder.ReadLineAsync(), StringComparison.Ordinal);
        await ProcessRunner.RunAsync("kill", ["-STOP", $"{server.ProcessId}"]);
        try
        {
            Assert.Equal(128 + 2, await holder.InterruptUntilEndAsync());
        }
        finally
        {
            await ProcessRunner.RunAsync("kill", ["-CONT", $"{server.ProcessId}"]);
        }
    }
}
