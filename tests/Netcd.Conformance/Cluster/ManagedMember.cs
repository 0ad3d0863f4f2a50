using System.Net.Security;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Cluster;

/// <summary>
/// A position in a cluster: a name, ports, a data directory and flags. They stay the same when the process is stopped,
/// killed, started again, or replaced by the other program.
/// </summary>
internal sealed class ManagedMember : IAsyncDisposable
{
    private readonly IReadOnlyList<string> _runner;
    private readonly SslClientAuthenticationOptions? _tls;
    private readonly Lock _clientGate = new();
    private EtcdServer? _server;
    private V3Client? _client;

    public ManagedMember(
        string name, string dataDirectory, string host, IReadOnlyList<string> runner,
        SslClientAuthenticationOptions? tls, IReadOnlyList<string> flags)
    {
        _runner = runner;
        _tls = tls;
        var scheme = tls is null ? "http" : "https";
        Name = name;
        DataDirectory = dataDirectory;
        ClientUrl = $"{scheme}://{host}:{FreePorts.Take()}";
        PeerUrl = $"{scheme}://{host}:{FreePorts.Take()}";
        Flags = flags;
    }

    public string Name { get; }

    public string DataDirectory { get; private set; }

    public string ClientUrl { get; }

    /// <summary>The peer URL, from the next start on.</summary>
    public string PeerUrl { get; set; }

    public IReadOnlyList<string> Flags { get; }

    /// <summary>Additional flags of this member, from the next start on.</summary>
    public string[] OwnFlags { get; set; } = [];

    /// <summary>A further command in front of this member's program, from the next start on.</summary>
    public string[] OwnRunner { get; set; } = [];

    /// <summary>The members at the first start of this one, in the format of <c>--initial-cluster</c>.</summary>
    public string InitialCluster { get; set; } = "";

    /// <summary>Whether the member joins an existing cluster.</summary>
    public bool JoinsExisting { get; set; }

    public ServerKind Kind { get; set; }

    /// <summary>Whether the test has caused an election or a stall, so that calls may fail.</summary>
    public Func<bool>? ExpectsFailures { get; init; }

    /// <summary>Counts the times that the test has started or ended the process.</summary>
    public int Changes { get; private set; }

    public bool IsRunning => _server is { HasExited: false };

    public EtcdServer Server => _server ?? throw new InvalidOperationException($"{Name} was never started");

    /// <summary>A client for this member only. It repeats calls while <see cref="ExpectsFailures"/> holds.</summary>
    public V3Client Client
    {
        get
        {
            lock (_clientGate)
            {
                return _client ??= new V3Client(ClientUrl, _tls);
            }
        }
    }

    public string[] Arguments =>
    [
        .. StartFlags.Of(Name, DataDirectory, ClientUrl, PeerUrl, InitialCluster),
        $"--initial-cluster-state={(JoinsExisting ? "existing" : "new")}", "--initial-cluster-token=netcd-test",
        .. Flags, .. OwnFlags,
    ];

    public override string ToString() => $"{Name} ({Kind})";

    /// <summary>Creates a client that does not repeat calls.</summary>
    public V3Client NewClient(TimeSpan? timeLimit = null) => new(ClientUrl, _tls, timeLimit, insists: false);

    /// <summary>Starts the process without waiting for it.</summary>
    public void Launch()
    {
        Assert.False(IsRunning, $"{Name} runs already");
        Changes++;
        _server = EtcdServer.LaunchUnder([.. _runner, .. OwnRunner], Kind, ClientUrl, Arguments);
        Transient.Register(ClientUrl, Kind, ExpectsFailures);
    }

    public async Task StartAsync()
    {
        Launch();
        await Server.WaitReadyAsync();
    }

    /// <summary>Stops the process with SIGTERM, and waits until it has ended.</summary>
    public async Task StopAsync()
    {
        Changes++;
        await Server.StopAsync();
        ForgetConnections();
    }

    /// <summary>Kills the process with SIGKILL, and waits until it has ended.</summary>
    public async Task KillAsync()
    {
        Changes++;
        await Server.KillAsync();
        ForgetConnections();
    }

    /// <summary>Sends a signal such as <c>STOP</c> or <c>CONT</c> to the process.</summary>
    public async Task SignalAsync(string signal)
    {
        Assert.Equal(0, (await ProcessRunner.RunAsync("kill", [$"-{signal}", $"{Server.ProcessId}"])).ExitCode);

        // The other threads go on until the one that takes the signal gets a processor.
        if (signal == "STOP")
        {
            await Eventually.UntilAsync(
                $"{this} has not stopped", () => Task.FromResult(Directory.GetDirectories($"/proc/{Server.ProcessId}/task").All(IsStopped)));
        }

        static bool IsStopped(string thread)
        {
            try
            {
                return File.ReadLines($"{thread}/status").First(static line => line.StartsWith("State:", StringComparison.Ordinal))[7] is 'T' or 't' or 'Z';
            }
            catch (IOException)
            {
                // The thread has ended.
                return true;
            }
        }
    }

    /// <summary>Stops the process, and starts the other program with the same flags and data directory.</summary>
    public async Task ReplaceAsync(ServerKind kind)
    {
        await StopAsync();
        Kind = kind;
        await StartAsync();
    }

    /// <summary>Deletes the member's data, so that it starts with an empty disk.</summary>
    public void LoseDisk()
    {
        Assert.False(IsRunning, $"{Name} runs");
        Directory.Delete(DataDirectory, recursive: true);
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        ForgetConnections();
    }

    private void ForgetConnections()
    {
        lock (_clientGate)
        {
            _client?.Dispose();
            _client = null;
        }
    }
}
