using System.Globalization;
using System.Text.Json;
using Netcd.Client;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Histories;

/// <summary>One member of a history. Its name, ports and flags stay the same when its release changes.</summary>
/// <param name="name">The flag <c>--name</c>.</param>
/// <param name="kind">The program that runs it first.</param>
/// <param name="clientPort">Where it serves clients.</param>
/// <param name="peerPort">Where it serves other members, until its peer URLs change.</param>
internal sealed class HistoryMember(string name, ServerKind kind, int clientPort, int peerPort) : IAsyncDisposable
{
    public const string RootPassword = "secret";
    public const string Token = "histories";

    // Enough for several members that start at once on a busy machine.
    private static readonly TimeSpan ReadyLimit = TimeSpan.FromSeconds(40);

    private static readonly HttpClient Http = new() { Timeout = TimeSpan.FromSeconds(5) };

    private EtcdServer? _server;
    private bool _shouldRun;
    private EtcdClient? _client;

    public string Name { get; } = name;

    public ServerKind Kind { get; set; } = kind;

    public ulong Id { get; set; }

    public bool IsLearner { get; set; }

    /// <summary>
    /// Whether its peer URLs changed while it was a learner. Go then lists it as a voter on some members, but it has no
    /// vote.
    /// </summary>
    public bool HasDisputedRole { get; set; }

    /// <summary>Whether the cluster has added the member, but no process has run it yet.</summary>
    public bool IsUnstarted { get; set; }

    /// <summary>The flag <c>--initial-cluster</c>, which stays as it was at the first start.</summary>
    public string InitialCluster { get; set; } = "";

    public bool JoinsExisting { get; set; }

    public int SnapshotCount { get; set; }

    /// <summary>The minor number in netcd's flag <c>--max-cluster-version</c>.</summary>
    public int MaxClusterVersion { get; set; } = Releases.Base;

    /// <summary>Whether Go etcd up to 3.5 serves v2 requests. If so, it writes each <c>GET /health</c> to the log.</summary>
    public bool ServesV2 { get; set; }

    public string ClientUrl => $"http://127.0.0.1:{clientPort}";

    public IReadOnlyList<int> PeerPorts { get; set; } = [peerPort];

    public IReadOnlyList<string> PeerUrls => [.. PeerPorts.Select(port => $"http://127.0.0.1:{port}")];

    public bool IsRunning => _server is { HasExited: false };

    /// <summary>Whether the process has exited by itself.</summary>
    public bool HasEnded => _shouldRun && !IsRunning;

    /// <summary>Whether netcd has written to its data.</summary>
    public bool HasRunNetcd { get; private set; }

    public string Log => _server?.Log ?? "";

    /// <summary>A client of only this member, logged in as root if authentication is on.</summary>
    public EtcdClient Client => _client ??= new EtcdClient(new EtcdClientOptions
    {
        Endpoints = [ClientUrl],
        DialTimeout = TimeSpan.FromSeconds(20),
        CommandTimeout = TimeSpan.FromSeconds(20),
        Username = IsAuthOn ? "root" : null,
        Password = IsAuthOn ? RootPassword : null,
    });

    public bool IsAuthOn { get; private set; }

    public async Task SetAuthAsync(bool isOn)
    {
        IsAuthOn = isOn;
        await ForgetClientAsync();
    }

    public override string ToString() => $"{Name} ({Kind})";

    /// <summary>Starts the process on the member's directory in the given folder, without waiting for it.</summary>
    public void Launch(string folder, params string[] flags)
    {
        var peers = string.Join(',', PeerUrls);
        List<string> arguments =
        [
            .. StartFlags.Of(Name, Path.Combine(folder, Name), ClientUrl, peers, InitialCluster),
            $"--initial-cluster-state={(JoinsExisting ? "existing" : "new")}", $"--initial-cluster-token={Token}",
            "--heartbeat-interval=100", "--election-timeout=600", "--strict-reconfig-check=false", "--logger=zap",
            "--bcrypt-cost=4", .. flags,
        ];
        if (SnapshotCount > 0)
        {
            arguments.Add($"--snapshot-count={SnapshotCount.ToString(CultureInfo.InvariantCulture)}");
        }

        if (ServesV2 && Releases.MinorOf(Kind) <= Releases.Base)
        {
            arguments.Add("--enable-v2=true");
        }

        if (Kind == ServerKind.Netcd && MaxClusterVersion != Releases.Base)
        {
            arguments.Add($"--max-cluster-version=3.{MaxClusterVersion}");
        }

        _shouldRun = true;
        HasRunNetcd |= Kind == ServerKind.Netcd;
        _server = EtcdServer.Launch(Kind, ClientUrl, [.. arguments]);
    }

    /// <summary>Waits until the process serves clients. Kills it if that takes too long.</summary>
    public Task WaitReadyAsync() => _server!.WaitReadyAsync(ReadyLimit); // Launched before.

    public Task WaitForLogAsync(string text, TimeSpan limit) => _server!.WaitForLogAsync(text, limit); // Launched before.

    /// <summary>Reads <c>/version</c>. etcd reports a storage version since 3.6.</summary>
    public async Task<(string Cluster, string Storage)> ReadVersionsAsync()
    {
        using var answer = JsonDocument.Parse(await Http.GetStringAsync($"{ClientUrl}/version"));
        string Read(string name) => answer.RootElement.TryGetProperty(name, out var value) ? value.ToString() : "";
        return (Read("etcdcluster"), Read("storage"));
    }

    public async Task StopAsync(bool kills)
    {
        _shouldRun = false;
        if (_server is null)
        {
            return;
        }

        if (IsRunning && !kills)
        {
            await _server.StopAsync();
        }

        await _server.DisposeAsync();
        await ForgetClientAsync();
    }

    public async ValueTask DisposeAsync() => await StopAsync(kills: true);

    private async Task ForgetClientAsync()
    {
        if (_client is { } client)
        {
            _client = null;
            await client.DisposeAsync();
        }
    }
}
