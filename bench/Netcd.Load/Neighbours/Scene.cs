using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Sockets;
using Netcd.Load.Comparison;
using Netcd.Proto.EtcdServer;

namespace Netcd.Load.Neighbours;

/// <summary>The fresh servers of one row at one size, and the greedy client's connections to them.</summary>
internal sealed class Scene(NeighbourRow row, int size) : IDisposable
{
    private const long MemoryBytesMax = 4L << 30;

    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan GuardInterval = TimeSpan.FromMilliseconds(100);

    private readonly string _directory = Directory.CreateTempSubdirectory("netcd-neighbours-").FullName;
    private readonly List<ServerUnderLoad> _servers = [];
    private readonly ConcurrentQueue<IDisposable> _clients = new();
    private volatile string? _exceeded;
    private Uri? _metrics;

    public int Size => size;

    /// <summary>The token of root; empty without authentication.</summary>
    public string Token { get; private set; } = "";

    /// <summary>A revision that the preparation passes to the act.</summary>
    public long Revision { get; set; }

    /// <summary>Where clients connect: the proxy if there is one, otherwise the member.</summary>
    public Uri Endpoint => new(_servers[^1].Endpoint);

    public Uri Health => new(_metrics ?? Endpoint, row.IsProxied ? "/health" : "/livez");

    public ServerUsage Usage => _servers[^1].Usage;

    public bool IsRunning => _servers.TrueForAll(server => server.IsRunning);

    private (string, string)[] RootLogin => Token == "" ? [] : [("token", Token)];

    public static bool IsClientFailure(Exception problem) =>
        problem is LoadException or IOException or SocketException or ObjectDisposedException or HttpRequestException
            or OperationCanceledException
        || (problem is AggregateException several && several.InnerExceptions.All(IsClientFailure));

    public void Start(string program)
    {
        var peer = ServerUnderLoad.NewUrl(null);
        _metrics = row.HasMetricsPort ? new Uri(ServerUnderLoad.NewUrl(null)) : null;
        string[] metrics = _metrics is null ? [] : [$"--listen-metrics-urls={_metrics.OriginalString}"];
        _servers.Add(ServerUnderLoad.Launch(
            [program], "one", Path.Combine(_directory, "member"), (peer, peer), $"one={peer}", null,
            ["--bcrypt-cost=4", .. metrics, .. row.Flags]));
        LoadException.ThrowUnless(_servers[0].WaitReadyAsync().Wait(StartLimit), "the member does not start");
        if (row.IsProxied)
        {
            _servers.Add(ServerUnderLoad.LaunchProxy(program, Path.Combine(_directory, "proxy"), Endpoint));
        }

        Run(_ => WaitUntilServing(), StartLimit);
        if (row.HasAuth)
        {
            Run(_ => EnableAuth(), StartLimit);
        }
    }

    /// <summary>Runs a client, and then closes its connections.</summary>
    /// <exception cref="TimeoutException">The time is over, or a server has taken too much memory.</exception>
    public void Run(Action<Scene> client, TimeSpan limit)
    {
        using var done = new ManualResetEventSlim();
        var guard = new Thread(() => Guard(done, limit));
        guard.Start();
        try
        {
            client(this);
        }
        catch (Exception problem) when (IsClientFailure(problem))
        {
            var text = problem.GetBaseException().Message;
            throw _exceeded is not null || text.Contains("request timed out")
                ? new TimeoutException(_exceeded ?? text, problem) : new LoadException(text, problem);
        }
        finally
        {
            done.Set();
            guard.Join();
            CloseClients();
        }
    }

    public void EnableAuth()
    {
        var connection = Connect();
        Requests.AddUser(connection, "root");
        connection.Call("Auth/AuthEnable", new AuthEnableRequest());
        Token = Requests.LogIn(connection, "root");
    }

    /// <summary>Connects as root, with further headers for each call.</summary>
    public RawConnection Connect(params (string, string)[] metadata) =>
        Own(new RawConnection(Endpoint.Port, int.MaxValue, [.. RootLogin, .. metadata]));

    /// <summary>Connects as a user, or without a login.</summary>
    public RawConnection ConnectAs(string? user) => Own(new RawConnection(
        Endpoint.Port, int.MaxValue, user is null ? [] : [("token", Requests.LogIn(Connect(), user))]));

    /// <summary>Connects a client whose streams stall after that many bytes.</summary>
    public RawConnection ConnectStalled(int windowBytes) =>
        Own(new RawConnection(Endpoint.Port, windowBytes, RootLogin));

    /// <summary>Connects as root to the member, also if there is a proxy.</summary>
    public RawConnection ConnectToMember() =>
        Own(new RawConnection(new Uri(_servers[0].Endpoint).Port, int.MaxValue, RootLogin));

    /// <summary>Disposes of a client when its act ends, or has taken too long.</summary>
    public T Own<T>(T client)
        where T : IDisposable
    {
        _clients.Enqueue(client);
        return client;
    }

    public void Dispose()
    {
        _servers.ForEach(server => server.Dispose());
        Directory.Delete(_directory, recursive: true);
    }

    // A proxy logs no line that both programs have in common.
    private void WaitUntilServing()
    {
        while (true)
        {
            try
            {
                Requests.Revision(Connect());
                return;
            }
            catch (SocketException) when (_exceeded is null)
            {
                Thread.Sleep(20);
            }
        }
    }

    private void Guard(ManualResetEventSlim done, TimeSpan limit)
    {
        for (var clock = Stopwatch.StartNew(); !done.Wait(GuardInterval);)
        {
            try
            {
                if (_exceeded is null && _servers.Exists(server => server.Usage.AnonymousBytes > MemoryBytesMax))
                {
                    _exceeded = $"over {MemoryBytesMax >> 30} GiB";
                    _servers.ForEach(server => server.Dispose());
                }
            }
            catch (Exception problem) when (problem is LoadException or IOException)
            {
                // A server has ended, which its clients report.
            }

            _exceeded ??= clock.Elapsed > limit ? $"over {limit.TotalSeconds} s" : null;
            if (_exceeded is not null)
            {
                CloseClients();
            }
        }
    }

    private void CloseClients()
    {
        while (_clients.TryDequeue(out var client))
        {
            client.Dispose();
        }
    }
}
