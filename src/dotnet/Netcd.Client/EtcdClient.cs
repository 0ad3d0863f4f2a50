using Netcd.Client.Calls;
using Netcd.Client.Concurrency;
using Netcd.Client.Namespaces;

namespace Netcd.Client;

/// <summary>
/// A client of an etcd cluster. Use one object for the whole program: it is thread-safe, keeps one connection to each
/// member that it uses, and continues at another endpoint if one fails. All watches share one stream, and so do all
/// leases that are kept alive. The client connects when the first call needs it.
/// </summary>
/// <remarks>
/// Views of the client (<see cref="InNamespace"/>, <see cref="WithTimeout"/>, <see cref="WithRequireLeader"/>,
/// <see cref="ForEndpoint"/>) share its connections and end with it; they need not be disposed.
/// </remarks>
/// <example>
/// <code>
/// await using var client = new EtcdClient("http://127.0.0.1:2379");
/// await client.Kv.PutAsync("greeting", "hello");
/// await foreach (var batch in client.Watch.WatchAsync("greeting"))
/// {
///     foreach (var change in batch.Events)
///     {
///         Console.WriteLine($"{change.Type} {change.Kv.Key.ToStringUtf8()}");
///     }
/// }
/// </code>
/// </example>
public sealed class EtcdClient : IEtcdClient
{
    private readonly ClientCore _core;
    private readonly bool _isView;
    private KvClient? _kv;
    private LeaseClient? _leases;
    private WatchClient? _watch;
    private ClusterClient? _cluster;
    private MaintenanceClient? _maintenance;
    private AuthClient? _auth;

    /// <summary>Creates a client without connecting it.</summary>
    /// <exception cref="ArgumentException">The options contradict each other, or an endpoint is malformed.</exception>
    /// <exception cref="IOException">A file of <see cref="EtcdTlsOptions"/> cannot be read.</exception>
    /// <exception cref="System.Security.Cryptography.CryptographicException">
    /// A file of <see cref="EtcdTlsOptions"/> contains no certificate or key.
    /// </exception>
    public EtcdClient(EtcdClientOptions options)
        : this(
            new ClientCore(options),
            new CallSettings { Timeout = options.CommandTimeout, FailsFast = options.FailsFast },
            null,
            isView: false)
    {
    }

    /// <summary>Creates a client without connecting it.</summary>
    /// <param name="endpoints">Endpoints, or one connection string (<see cref="EtcdClientOptions.Parse"/>).</param>
    public EtcdClient(params string[] endpoints)
        : this(EtcdClientOptions.From(endpoints))
    {
    }

    internal EtcdClient(ClientCore core)
        : this(core, new CallSettings { FailsFast = core.Options.FailsFast }, null, isView: true)
    {
    }

    private EtcdClient(ClientCore core, CallSettings settings, KeySpace? keySpace, bool isView)
    {
        _core = core;
        Settings = settings;
        KeySpace = keySpace;
        _isView = isView;
    }

    /// <inheritdoc cref="IEtcdClient.Kv"/>
    public KvClient Kv => _kv ??= new KvClient(this);

    /// <inheritdoc cref="IEtcdClient.Leases"/>
    public LeaseClient Leases => _leases ??= new LeaseClient(this);

    /// <inheritdoc cref="IEtcdClient.Watch"/>
    public WatchClient Watch => _watch ??= new WatchClient(this);

    /// <inheritdoc cref="IEtcdClient.Cluster"/>
    public ClusterClient Cluster => _cluster ??= new ClusterClient(this);

    /// <inheritdoc cref="IEtcdClient.Maintenance"/>
    public MaintenanceClient Maintenance => _maintenance ??= new MaintenanceClient(this);

    /// <inheritdoc cref="IEtcdClient.Auth"/>
    public AuthClient Auth => _auth ??= new AuthClient(this);

    /// <inheritdoc/>
    public IReadOnlyList<string> Endpoints => _core.Endpoints.Endpoints;

    /// <inheritdoc/>
    public IReadOnlyList<string> Warnings => _core.Endpoints.Warnings;

    /// <inheritdoc/>
    public EtcdClientOptions Options => _core.Options;

    internal ClientCore Core => _core;

    internal CallSettings Settings { get; }

    internal KeySpace? KeySpace { get; }

    /// <inheritdoc/>
    public void SetEndpoints(IEnumerable<string> endpoints) => _core.Endpoints.Set(endpoints);

    /// <inheritdoc/>
    public async Task SyncEndpointsAsync(CancellationToken cancellationToken = default)
    {
        var answer = await Cluster.MemberListAsync(cancellationToken: cancellationToken).ConfigureAwait(false);
        var endpoints = answer.Members.Where(member => member is { IsLearner: false, Name.Length: > 0 })
            .SelectMany(member => member.ClientURLs).ToList();
        if (endpoints.Count > 0)
        {
            SetEndpoints(endpoints);
        }
    }

    /// <inheritdoc cref="IEtcdClient.InNamespace"/>
    public EtcdClient InNamespace(EtcdBytes prefix) =>
        new(
            _core,
            Settings,
            KeySpace is { } outer ? outer.Within(prefix.Bytes) : new KeySpace(prefix.Bytes),
            isView: true);

    /// <inheritdoc cref="IEtcdClient.WithTimeout"/>
    public EtcdClient WithTimeout(TimeSpan? timeout) => View(Settings with { Timeout = timeout });

    /// <inheritdoc cref="IEtcdClient.WithRequireLeader"/>
    public EtcdClient WithRequireLeader() => View(Settings with { RequireLeader = true });

    /// <inheritdoc cref="IEtcdClient.WithFailover"/>
    public EtcdClient WithFailover(FailoverOptions? options = null)
    {
        options ??= Settings.Failover ?? new FailoverOptions();
        var limit = options.QuorumTimeout ?? Settings.Failover?.QuorumTimeout;
        return View(Settings with { Failover = options with { QuorumTimeout = limit } });
    }

    /// <inheritdoc cref="IEtcdClient.WithFailFast"/>
    public EtcdClient WithFailFast() => View(Settings with { FailsFast = true });

    /// <inheritdoc cref="IEtcdClient.ForEndpoint"/>
    public EtcdClient ForEndpoint(string endpoint) => View(Settings with { Endpoint = endpoint });

    /// <inheritdoc cref="IEtcdClient.WithToken"/>
    public EtcdClient WithToken(string token) => View(Settings with { Token = token });

    /// <inheritdoc/>
    public Task LogInAsync(CancellationToken cancellationToken = default) =>
        _core.Caller.LogInAsync(cancellationToken);

    /// <inheritdoc/>
    public async Task<IHeldLock> LockAsync(
        EtcdBytes name, long ttlSeconds = 60, CancellationToken cancellationToken = default) =>
        (await HeldLock.TakeAsync(this, name, ttlSeconds, waits: true, cancellationToken).ConfigureAwait(false))!;

    /// <inheritdoc/>
    public Task<IHeldLock?> TryLockAsync(
        EtcdBytes name, long ttlSeconds = 60, CancellationToken cancellationToken = default) =>
        HeldLock.TakeAsync(this, name, ttlSeconds, waits: false, cancellationToken);

    /// <summary>
    /// Makes any unary call, with messages as bytes. Use it for services that this library has no method for.
    /// </summary>
    /// <param name="path">The method, as <c>/package.Service/Method</c>.</param>
    /// <param name="request">The request message.</param>
    /// <param name="isRepeatable">Whether the call may be repeated without harm.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task<byte[]> CallAsync(
        string path, byte[] request, bool isRepeatable, CancellationToken cancellationToken = default) =>
        _core.Caller.CallAsync(
            path, request, isRepeatable ? RetryClass.Repeatable : RetryClass.Once, Settings, cancellationToken);

    /// <summary>
    /// Opens any streaming call. Use it for services that this library has no method for. The stream ends with its
    /// connection; open another one to continue.
    /// </summary>
    /// <typeparam name="TResponse">The type of the server's messages.</typeparam>
    /// <param name="path">The method, as <c>/package.Service/Method</c>.</param>
    /// <param name="parser">Parses the server's messages.</param>
    /// <param name="cancellationToken">Cancels opening the stream.</param>
    public async Task<EtcdStream<TResponse>> OpenStreamAsync<TResponse>(
        string path, MessageParser<TResponse> parser, CancellationToken cancellationToken = default)
        where TResponse : IMessage<TResponse>
    {
        var (call, endpoint) = await _core.Caller.UnlessOutageAsync(
            Settings, limit => _core.Caller.OpenAsync(path, parser, Settings, limit), cancellationToken)
            .ConfigureAwait(false);
        return new EtcdStream<TResponse>(_core.Caller, call, endpoint);
    }

    /// <summary>
    /// Ends all watches and keep-alives, and closes the connections. On a view of another client, this does nothing.
    /// </summary>
    public ValueTask DisposeAsync() => _isView ? ValueTask.CompletedTask : _core.DisposeAsync();

    /// <inheritdoc cref="DisposeAsync"/>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    IKvClient IEtcdClient.Kv => Kv;

    ILeaseClient IEtcdClient.Leases => Leases;

    IWatchClient IEtcdClient.Watch => Watch;

    IClusterClient IEtcdClient.Cluster => Cluster;

    IMaintenanceClient IEtcdClient.Maintenance => Maintenance;

    IAuthClient IEtcdClient.Auth => Auth;

    IEtcdClient IEtcdClient.InNamespace(EtcdBytes prefix) => InNamespace(prefix);

    IEtcdClient IEtcdClient.WithTimeout(TimeSpan? timeout) => WithTimeout(timeout);

    IEtcdClient IEtcdClient.WithRequireLeader() => WithRequireLeader();

    IEtcdClient IEtcdClient.WithFailover(FailoverOptions? options) => WithFailover(options);

    IEtcdClient IEtcdClient.WithFailFast() => WithFailFast();

    IEtcdClient IEtcdClient.ForEndpoint(string endpoint) => ForEndpoint(endpoint);

    IEtcdClient IEtcdClient.WithToken(string token) => WithToken(token);

    internal Task<TResponse> CallAsync<TResponse>(
        ClientMethod<TResponse> rpc, IMessage request, CancellationToken cancellationToken)
        where TResponse : IMessage<TResponse> =>
        _core.Caller.CallAsync(rpc, request, Settings, cancellationToken);

    internal Task<TResponse> CallAtAsync<TResponse>(
        string? endpoint, ClientMethod<TResponse> rpc, IMessage request, CancellationToken cancellationToken)
        where TResponse : IMessage<TResponse> =>
        _core.Caller.CallAsync(
            rpc, request, endpoint is null ? Settings : Settings with { Endpoint = endpoint }, cancellationToken);

    private EtcdClient View(CallSettings settings) => new(_core, settings, KeySpace, isView: true);
}
