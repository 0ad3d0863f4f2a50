using System.Text.RegularExpressions;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Upkeep;

/// <summary>Logs in files, as used with logrotate and service units.</summary>
public sealed class LogFileTests
{
    [Theory]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Netcd)]
    public async Task A_log_that_logrotate_truncates_has_no_hole(ServerKind kind)
    {
        using var directory = new TemporaryDirectory();
        var log = directory.File("etcd.log");
        await using var server = await EtcdServer.StartAsync(
            kind, directory.File("data"), $"--log-outputs=stderr,{log}");
        await File.WriteAllBytesAsync(log, []);
        await server.StopAsync();
        var text = await File.ReadAllTextAsync(log);
        Assert.StartsWith("{\"level\":", text, StringComparison.Ordinal);
        Assert.Contains("closed etcd server", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Netcd)]
    public async Task Log_rotation_creates_the_folder_and_can_be_combined_with_standard_error(ServerKind kind)
    {
        using var directory = new TemporaryDirectory();
        var log = Path.Combine(directory.File("logs"), "etcd.log");
        await using var server = await EtcdServer.StartAsync(
            kind, directory.File("data"), "--enable-log-rotation", $"--log-outputs=stderr,{log}");
        await server.StopAsync();

        // In Go etcd, gRPC may write a warning straight to standard error while the member stops.
        var logged = kind == ServerKind.Go ? Regex.Replace(server.Log, @"(?m)^[\d/]+ [\d:]+ WARNING: .*\n", "") : server.Log;
        Assert.Equal(logged, await File.ReadAllTextAsync(log));
    }

    [Fact]
    public async Task A_full_pipe_holds_up_no_request_and_gets_every_line_before_the_exit()
    {
        const int Requests = 40;
        using var directory = new TemporaryDirectory();
        var path = directory.File("pipe");
        Assert.Equal(0, (await ProcessRunner.RunAsync("mkfifo", [path])).ExitCode);
        var opening = Task.Run(() => new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        await using var server = await EtcdServer.StartAsync(
            ServerKind.Netcd, directory.File("data"), $"--log-outputs=stderr,{path}");
        using var pipe = new StreamReader(await opening);
        using var client = new HttpClient();

        // Each request logs its unknown check. Together they are more than the pipe holds.
        for (var i = 0; i < Requests; i++)
        {
            await client.GetStringAsync(new Uri($"{server.ClientUrl}/livez?exclude={new string('x', 4000)}"));
        }

        var stopping = server.StopAsync();
        await Eventually.MatchesAsync(
            () => server.Log, seen => seen.Contains("closed etcd server", StringComparison.Ordinal));
        var text = await pipe.ReadToEndAsync(TestTimeout.Token());
        await stopping;
        Assert.Equal(Requests, text.Split("cannot be excluded").Length - 1);
        Assert.Equal(server.Log, text);
    }

    // Go prints nothing there, so the service's status shows only an exit code.
    [Theory]
    [InlineData("--heartbeat-interval=0")]
    [InlineData("--initial-cluster=other=http://127.0.0.1:1")]
    [InlineData("--log-level=error", "--heartbeat-interval=0")]
    public async Task The_last_line_of_standard_error_is_the_reason_for_a_failed_start(params string[] arguments)
    {
        using var directory = new TemporaryDirectory();
        var log = directory.File("etcd.log");
        var (client, peer) = ($"http://127.0.0.1:{FreePorts.Take()}", $"http://127.0.0.1:{FreePorts.Take()}");
        await using var server = EtcdServer.Launch(
            ServerKind.Netcd,
            client,
            [
                $"--data-dir={directory.File("data")}", $"--log-outputs={log}", .. StartFlags.Urls(client, peer), .. arguments,
            ]);
        Assert.Equal(1, await server.WaitForExitAsync());
        var shown = server.Log.TrimEnd('\n').Split('\n');
        Assert.Contains("\"error\":", shown[^1], StringComparison.Ordinal);
        Assert.Equal(shown[^1], (await File.ReadAllLinesAsync(log))[^1]);
    }

    [Fact]
    public async Task An_unknown_flag_is_reported_after_the_help()
    {
        await using var server = EtcdServer.Launch(ServerKind.Netcd, "", "--bogus");
        Assert.Equal(2, await server.WaitForExitAsync());
        Assert.EndsWith("\nflag provided but not defined: -bogus\n", server.Log, StringComparison.Ordinal);
        await using var go = EtcdServer.Launch(ServerKind.Go, "", "--bogus");
        Assert.Equal(2, await go.WaitForExitAsync());
        Assert.StartsWith("flag provided but not defined: -bogus\n", go.Log, StringComparison.Ordinal);
    }
}
