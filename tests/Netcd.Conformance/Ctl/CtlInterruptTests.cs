using System.Net;
using System.Net.Sockets;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.LongRunning;
using Netcd.TestKit;

namespace Netcd.Conformance.Ctl;

/// <summary>Ctrl-C and SIGTERM during long operations stop them and leave nothing incomplete.</summary>
public sealed class CtlInterruptTests
{
    private const string Good = "a snapshot of yesterday";
    private const int InterruptedExit = 130;

    // Enough for the first parts of a backup, and far from all of it.
    private const int PassedBytes = 300_000;

    // The progress bar appears after half a second. No processor in sight can hash 3 GB in less time. The file is
    // sparse.
    private const long LongSnapshotBytes = (3L << 30) + 32;

    [Fact]
    public async Task An_interrupted_backup_leaves_the_existing_file()
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        var put = await CtlTool.Netcd.RunAsync(
            [$"--endpoints={server.ClientUrl}", "put", "big"], new string('x', 1_000_000));
        Assert.Equal("OK\n", put.Success);
        await using var relay = new StallingRelay(new Uri(server.ClientUrl).Port, PassedBytes);
        var file = directory.File("s.db");
        await File.WriteAllTextAsync(file, Good);
        var shown = await Terminal.RunAsync(
            [CtlTool.Netcd.Path(), $"--endpoints=127.0.0.1:{relay.Port}", "snapshot", "save", file],
            null,
            "expect snapshot [", "send \\x03", "expect Error: interrupted; nothing was saved");
        Assert.EndsWith($"[exit {InterruptedExit}]\n", shown, StringComparison.Ordinal);
        Assert.Equal(Good, await File.ReadAllTextAsync(file));
        Assert.Equal([file], Directory.GetFiles(directory.Path));
    }

    [Fact]
    public async Task With_no_clobber_a_backup_keeps_a_file_that_appears_during_the_download()
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        var put = await CtlTool.Netcd.RunAsync([$"--endpoints={server.ClientUrl}", "put", "big"], new string('x', 1_000_000));
        Assert.Equal("OK\n", put.Success);
        await using var relay = new StallingRelay(new Uri(server.ClientUrl).Port, PassedBytes);
        var file = directory.File("s.db");

        var saving = CtlTool.Netcd.RunAsync(
            [$"--endpoints=127.0.0.1:{relay.Port}", "--dial-timeout=30s", "snapshot", "save", "--no-clobber", file]);
        await Task.WhenAny(relay.Stalled, saving);
        Assert.True(relay.Stalled.IsCompleted, "the download did not begin");
        await File.WriteAllTextAsync(file, Good);
        relay.Resume();

        var refused = await saving;
        Assert.Equal(5, refused.ExitCode);
        Assert.Contains($"Error: {file} exists, and nothing was saved", refused.Error, StringComparison.Ordinal);
        Assert.Equal(Good, await File.ReadAllTextAsync(file));
        Assert.Equal([file], Directory.GetFiles(directory.Path));
    }

    [Fact]
    public async Task Reading_of_the_store_ends_without_a_message()
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        var put = await CtlTool.Netcd.RunAsync(
            [$"--endpoints={server.ClientUrl}", "put", "big"], new string('x', 1_000_000));
        Assert.Equal("OK\n", put.Success);
        await using var relay = new StallingRelay(new Uri(server.ClientUrl).Port, PassedBytes);
        await using var tool = new RunningTool(CtlTool.Netcd.Path(), $"127.0.0.1:{relay.Port}", "du");
        await relay.Stalled;
        Assert.Equal(new ProcessResult(InterruptedExit, "", ""), await tool.InterruptAsync());
    }

    [Fact]
    public async Task Interrupted_restore_removes_its_files_and_forbids_a_start()
    {
        using var directory = new TemporaryDirectory();
        var snapshot = directory.File("long.snap");
        using (var file = File.Create(snapshot))
        {
            file.SetLength(LongSnapshotBytes);
        }

        var shown = await Terminal.RunAsync(
            [Programs.NetcdUtl, "snapshot", "restore", snapshot, "--data-dir", directory.File("restored")],
            null,
            "expect copying [", "expect % ", "expect  of 3.2 GB", "send \\x03", "expect \\r\\x1b[K",
            "expect Error: interrupted; nothing was changed");
        Assert.EndsWith($"[exit {InterruptedExit}]\n", shown, StringComparison.Ordinal);
        Assert.Equal(
            [directory.File("restored/member"), directory.File("restored/member.restoring")],
            Directory.GetFileSystemEntries(directory.File("restored"), "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal));
        var start = await ProcessRunner.RunAsync(Programs.Netcd, [$"--data-dir={directory.File("restored")}"]);
        Assert.Equal(1, start.ExitCode);
        Assert.Contains("was not finished", start.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(CtlTool.Go)]
    [InlineData(CtlTool.Netcd)]
    public async Task A_lock_is_held_until_its_command_ends_however_many_signals_arrive(CtlTool tool)
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));

        var result = await tool.RunAsync(
            [
                $"--endpoints={server.ClientUrl}", "lock", "l", "--",
                "sh", "-c", "for i in 1 2 3; do kill -TERM $PPID; sleep 0.1; done; echo ended",
            ]);

        Assert.Equal("ended\n", result.Success);
    }

    /// <summary>Go's runtime ignores these signals. If a child inherited this, they could not stop it.</summary>
    [Theory]
    [InlineData(CtlTool.Go)]
    [InlineData(CtlTool.Netcd)]
    public async Task Other_signals_do_not_end_a_command_and_its_child_does_not_ignore_them(CtlTool tool)
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));

        var result = await tool.RunAsync(
            [
                $"--endpoints={server.ClientUrl}", "lock", "l", "--",
                "sh", "-c", "for s in 10 12 13 14 24 26 27 29 30 35 64; do /bin/kill -$s $PPID; done; kill -USR1 $$",
            ]);

        Assert.Equal("Error: signal: user defined signal 1\n", result.Error);
    }

    /// <summary>Forwards connections, but passes on only the first bytes from the server until it is resumed.</summary>
    private sealed class StallingRelay : IAsyncDisposable
    {
        private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
        private readonly CancellationTokenSource _stop = new();
        private readonly TaskCompletionSource _stalled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _resumed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly int _server;
        private readonly int _bytesMax;
        private readonly Task _accepting;

        public StallingRelay(int server, int bytesMax)
        {
            _server = server;
            _bytesMax = bytesMax;
            _listener.Start();
            Port = ((IPEndPoint)_listener.LocalEndpoint).Port;
            _accepting = AcceptAsync();
        }

        public int Port { get; }

        /// <summary>Ends when the server has said more than is passed on.</summary>
        public Task Stalled => _stalled.Task;

        public void Resume() => _resumed.SetResult();

        public async ValueTask DisposeAsync()
        {
            await _stop.CancelAsync();
            await ((Task)_accepting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _listener.Dispose();
            _stop.Dispose();
        }

        private async Task AcceptAsync()
        {
            var passing = new List<Task>();
            try
            {
                while (true)
                {
                    passing.Add(PassAsync(await _listener.AcceptTcpClientAsync(_stop.Token)));
                }
            }
            finally
            {
                await Task.WhenAll(passing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        private async Task PassAsync(TcpClient client)
        {
            using (client)
            {
                using var server = new TcpClient();
                await server.ConnectAsync(IPAddress.Loopback, _server, _stop.Token);
                await Task.WhenAll(
                    CopyAsync(client.GetStream(), server.GetStream(), int.MaxValue),
                    CopyAsync(server.GetStream(), client.GetStream(), _bytesMax));
            }
        }

        private async Task CopyAsync(NetworkStream from, NetworkStream to, int bytesMax)
        {
            var buffer = new byte[16 << 10];
            for (var passed = 0; ;)
            {
                var read = await from.ReadAsync(buffer, _stop.Token);
                if (read == 0)
                {
                    return;
                }

                if (passed >= bytesMax)
                {
                    _stalled.TrySetResult();
                    await _resumed.Task.WaitAsync(_stop.Token);
                }

                passed += read;
                await to.WriteAsync(buffer.AsMemory(0, read), _stop.Token);
            }
        }
    }
}
