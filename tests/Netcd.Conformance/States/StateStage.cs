using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Durability;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.States;

/// <summary>A cluster whose first member is put into a state, and stays in it.</summary>
internal sealed class StateStage : IAsyncDisposable
{
    private const string Right = "balance=1000";
    private const string Wrong = "balance=9000";
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private readonly EtcdCluster _cluster;
    private readonly Socket _openCall = new(SocketType.Stream, ProtocolType.Tcp);
    private Process? _locker;

    private StateStage(EtcdCluster cluster)
    {
        _cluster = cluster;
        Notifications.Bind(new UnixDomainSocketEndPoint(cluster.PathOf("notify")));
    }

    public ManagedMember Member => _cluster.Members[0];

    public string MetricsUrl { get; } = $"http://127.0.0.1:{FreePorts.Take()}";

    /// <summary>What the member tells systemd.</summary>
    public Socket Notifications { get; } = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);

    private IEnumerable<ManagedMember> Others => _cluster.Members.Skip(1);

    public static async Task<StateStage> StartAsync(string state, ServerKind kind)
    {
        // A hand-over to members that hang takes an election timeout. Without data, an election by chance would be a cure.
        // A stop waits two election timeouts longer for open calls.
        string[] flags = state switch
        {
            "entering-quarantine" => ["--election-timeout=20000"],
            "no data" or "stopping" => ["--election-timeout=5000"],
            _ => [],
        };
        var size = state is "serving-with-damage" or "failed" or "opening" or "refused" ? 1 : 3;
        var stage = new StateStage(await EtcdCluster.StartAsync(ClusterOptions.Of(kind, size) with { Flags = flags }));
        try
        {
            await stage.PrepareAsync();
            await stage.EnterAsync(state);
            return stage;
        }
        catch
        {
            await stage.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        Notifications.Dispose();
        _openCall.Dispose();
        if (_locker is not null)
        {
            _locker.Kill(entireProcessTree: true);
            await _locker.WaitForExitAsync();
            _locker.Dispose();
        }
    }

    private async Task PrepareAsync()
    {
        await Member.Client.PutAsync("alice", Right);

        // After that, the page with the value is not copied any more.
        await Member.Client.PutAsync("large", new string('v', 9000));
        await Member.Client.DefragmentAsync();
        await Member.StopAsync();
        Member.OwnFlags = [$"--listen-metrics-urls={MetricsUrl}", .. Member.Kind == ServerKind.Netcd ? ["--auto-repair=false"] : Array.Empty<string>()];
        Member.OwnRunner = ["env", "--ignore-signal=XFSZ", $"NOTIFY_SOCKET={_cluster.PathOf("notify")}"];
    }

    private async Task EnterAsync(string state)
    {
        switch (state)
        {
            case "opening":
                await Lock().StandardOutput.ReadLineAsync();
                await LaunchAsync(Member.Kind == ServerKind.Go ? "starting an etcd server" : "serving peer traffic");
                await Eventually.UntilAsync("the client port stays closed", () => Onlooker.ConnectsAsync(Member.ClientUrl));
                break;
            case "abstaining":
                await File.WriteAllBytesAsync($"{Member.DataDirectory}/member/lost-entries", []);
                goto case "joining";
            case "joining":
                await Task.WhenAll(Others.Select(static other => other.KillAsync()));
                await LaunchAsync("now serving peer/client/metrics");
                await Eventually.UntilAsync("the metrics port stays closed", () => Onlooker.ConnectsAsync(MetricsUrl));
                break;
            case "serving-with-damage":
                await new DamagedFile(Member.DataDirectory).ReplaceAsync(Right, Wrong);
                await ServeAsync();
                await ReadDamageAsync();
                break;
            case "quarantined":
                await new DamagedFile(Member.DataDirectory).ReplaceAsync(Right, Wrong);
                await LaunchAsync("notified init daemon");
                break;
            case "no data":
                await _cluster.WaitHealthyAsync();
                await ServeAsync();
                await _cluster.MoveLeaderAsync(Others.First());
                await Member.Client.PutAsync("acknowledged", "v");
                await Member.KillAsync();
                Member.LoseDisk();
                Member.JoinsExisting = true;
                Member.Launch();
                break;
            case "refused":
                Member.LoseDisk();
                Member.JoinsExisting = true;
                Member.Launch();
                break;
            default:
                await ServeAsync();
                await LeaveServiceAsync(state);
                break;
        }
    }

    private async Task LeaveServiceAsync(string state)
    {
        switch (state)
        {
            case "leaderless":
                await Task.WhenAll(Others.Select(static other => other.KillAsync()));
                await Eventually.UntilAsync("it keeps its leader", async () => (await Member.Client.StatusAsync()).Leader == 0);
                break;
            case "entering-quarantine":
                await _cluster.MoveLeaderAsync(Member);
                await new DamagedFile(Member.DataDirectory).ReplaceAsync(Right, Wrong);
                await Task.WhenAll(Others.Select(static other => other.SignalAsync("STOP")));
                await ReadDamageAsync();
                await Eventually.UntilAsync("the client port stays open", async () => !await Onlooker.ConnectsAsync(Member.ClientUrl));
                break;
            case "reopening":
                // It gets the lock when the member closes its database.
                await new DamagedFile(Member.DataDirectory).ReplaceAsync(Right, Wrong);
                var locker = Lock();
                await Eventually.UntilAsync("nobody waits for the lock", async () =>
                    (await File.ReadAllLinesAsync("/proc/locks")).Any(line => line.Contains($" WRITE {locker.Id} ", StringComparison.Ordinal)));
                await ReadDamageAsync();
                await locker.StandardOutput.ReadLineAsync().WaitAsync(Limit);
                await Eventually.UntilAsync("it does not start again", () => Task.FromResult(Member.Server.Log.Split("serving metrics").Length > 2));
                break;
            case "removed":
                var id = (await Member.Client.StatusAsync()).Header.MemberId;
                await _cluster.MoveLeaderAsync(Others.First());
                await Eventually.UntilAsync("the removal is refused", async () =>
                    (await _cluster.Ctl(Others.First()).RunAsync("member", "remove", $"{id:x}")).ExitCode == 0 || !Member.IsRunning);
                break;
            case "stopping":
                // A request whose body never ends.
                await _cluster.MoveLeaderAsync(Others.First());
                await _openCall.ConnectAsync(IPAddress.Loopback, new Uri(Member.ClientUrl).Port);
                await _openCall.SendAsync("POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\nExpect: 100-continue\r\n\r\n"u8.ToArray());
                await _openCall.ReceiveAsync(new byte[100]).WaitAsync(Limit);
                await Member.SignalAsync("TERM");
                await Eventually.UntilAsync("the client port stays open", async () => !await Onlooker.ConnectsAsync(Member.ClientUrl));
                break;
            case "stopped":
                await Member.StopAsync();
                break;
            case "failed":
                _ = (await ProcessRunner.RunAsync("prlimit", [$"--pid={Member.Server.ProcessId}", "--fsize=4096"])).Success;
                Assert.NotEqual(0, (await _cluster.Ctl().RunAsync("put", "lost", "v", "--command-timeout=3s")).ExitCode);
                break;
            default:
                Assert.Equal("serving", state);
                break;
        }
    }

    private async Task LaunchAsync(string line)
    {
        Member.Launch();
        await Member.Server.WaitForLogAsync(line, Limit);
    }

    private async Task ServeAsync()
    {
        await LaunchAsync("notified init daemon");
        await _cluster.WaitHealthyAsync();
    }

    private async Task ReadDamageAsync()
    {
        using var client = Member.NewClient();
        var read = client.RangeAsync(new() { Key = V3Client.Bytes("alice"), Serializable = true });
        Assert.True(EtcdCluster.IsLost(await Assert.ThrowsAnyAsync<Exception>(() => read)));
    }

    // It prints a line when it has the lock.
    private Process Lock() => _locker = Process.Start(new ProcessStartInfo(
        "flock", [new DamagedFile(Member.DataDirectory).Path, "sh", "-c", "echo; exec sleep 600"]) { RedirectStandardOutput = true })!;
}
