using Netcd.Client.Calls;
using Netcd.Grpc.Client;
using Netcd.Tls.Dialing;

namespace Netcd.Client.Endpoints;

/// <summary>
/// The endpoints with their health. Calls use the healthy ones in turn. An endpoint that could not be reached is
/// skipped for a while, longer after each failure, unless there is no other. Thread safe.
/// </summary>
internal sealed class EndpointSet : IDisposable
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(5);

    // The same minimum as in grpc-go (internal.KeepaliveMinPingTime). Servers close connections that ping more often
    // than every five seconds.
    private static readonly TimeSpan ShortestKeepAlive = TimeSpan.FromSeconds(10);

    // The default is grpc-go's, and applies if the timeout is zero. The HTTP handler accepts no timeout below one
    // second.
    private static readonly TimeSpan DefaultKeepAliveTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan ShortestKeepAliveTimeout = TimeSpan.FromSeconds(1);

    // The same minimum as in grpc-go. A busy server may need long for a TLS handshake, and longer still if clients give
    // up and start again.
    private static readonly TimeSpan ShortestConnectTimeout = TimeSpan.FromSeconds(20);

    private readonly Lock _lock = new();
    private readonly EtcdClientOptions _options;
    private readonly TlsClient? _tls;

    // Channels of removed endpoints stay open until the client is disposed, because calls may still use them.
    private readonly Dictionary<string, EndpointState> _all = new(StringComparer.Ordinal);
    private EndpointState[] _current = [];
    private uint _turn;
    private bool _isDisposed;

    public EndpointSet(EtcdClientOptions options)
    {
        _options = options;
        _tls = options.Tls is { } tls ? Open(tls, options.Time) : null;
        Set(options.Endpoints);

        // Start at a random endpoint, so that the clients of a large installation do not all use the first one.
        _turn = (uint)Random.Shared.Next(Math.Max(1, options.Endpoints.Count));
    }

    public IReadOnlyList<string> Endpoints
    {
        get
        {
            lock (_lock)
            {
                return [.. _current.Select(state => state.Endpoint.Text)];
            }
        }
    }

    /// <summary>The endpoint that was last found unreachable; null if there was none.</summary>
    public EndpointState? LastUnreachable { get; private set; }

    /// <summary>What the client ignores of the current endpoints.</summary>
    public IReadOnlyList<string> Warnings { get; private set; } = [];

    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _current.Length;
            }
        }
    }

    private bool HasTls => _tls is not null || _options.TlsAuthentication is not null;

    public void Set(IEnumerable<string> endpoints)
    {
        List<string> warnings = [];
        var valid = EndpointCheck.Parse(endpoints, HasTls, warnings);
        IReadOnlyList<string> known;
        lock (_lock)
        {
            _current = [.. valid.Select(StateOf)];
            (known, Warnings) = (Warnings, warnings);
        }

        foreach (var warning in warnings.Except(known, StringComparer.Ordinal))
        {
            _options.Observer?.Warn(warning);
        }
    }

    /// <summary>Returns all endpoints, and the position of the one to use next.</summary>
    public (EndpointState[] All, uint First) Turn()
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, typeof(EtcdClient));
            return (_current, _turn++);
        }
    }

    /// <summary>Whether a member has answered on a connection that is still open.</summary>
    /// <param name="only">The only endpoint that counts; null for any.</param>
    public bool IsConnected(string? only)
    {
        lock (_lock)
        {
            return Array.Exists(Usable(only), static state => state.Channel.IsConnected);
        }
    }

    /// <summary>Returns an endpoint, and the error of the last attempt to connect to it if there is one.</summary>
    /// <param name="only">The only endpoint that counts; null for any.</param>
    public (EndpointState State, GrpcException? Problem) LastProblem(string? only)
    {
        lock (_lock)
        {
            var usable = Usable(only);
            var state = LastUnreachable is { } last && usable.Contains(last) ? last : usable[0];
            return (state, state.Problem);
        }
    }

    /// <summary>Changes whenever a member has shown that it reaches a quorum.</summary>
    /// <param name="only">The only endpoint that counts; null for any.</param>
    public long Confirmations(string? only)
    {
        lock (_lock)
        {
            return Usable(only).Sum(static state => (long)state.Confirmations);
        }
    }

    public EndpointState[] Others(EndpointState state)
    {
        lock (_lock)
        {
            return Array.FindAll(_current, other => other != state);
        }
    }

    /// <summary>See <see cref="EndpointState.IsAside"/>.</summary>
    public void SetAside(EndpointState state)
    {
        if (!state.IsAside && Count > 1)
        {
            state.IsAside = true;
            _options.Observer?.SetAside(state.Endpoint.Shown);
        }
    }

    /// <summary>Returns the tasks of the endpoints that are connecting now.</summary>
    public List<Task> Connecting()
    {
        lock (_lock)
        {
            return [.. _current.Select(static state => state.Connecting).Where(static task => !task.IsCompleted)];
        }
    }

    /// <summary>Returns the endpoint to use next.</summary>
    /// <param name="only">The only endpoint to use; null for any.</param>
    /// <param name="wait">How long to wait before using it, if no endpoint can be reached now; otherwise zero.</param>
    public EndpointState Next(string? only, out TimeSpan wait)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, typeof(EtcdClient));
            var now = _options.Time.GetTimestamp();
            if (only is not null)
            {
                var state = TryStateOf(only);
                wait = Left(state, now);
                return state;
            }

            EndpointState? soonest = null;
            for (var i = 0; i < _current.Length; i++)
            {
                var state = _current[_turn++ % (uint)_current.Length];
                if (state.RetryAt <= now)
                {
                    wait = TimeSpan.Zero;
                    return state;
                }

                soonest = soonest is null || state.RetryAt < soonest.RetryAt ? state : soonest;
            }

            // Never null: there is at least one endpoint.
            wait = Left(soonest!, now);
            return soonest!;
        }
    }

    /// <param name="state">The endpoint that could not be reached, or whose connection was lost.</param>
    /// <param name="problem">The error, if connecting failed.</param>
    public void Failed(EndpointState state, GrpcException? problem = null)
    {
        if (problem is not null)
        {
            _options.Observer?.ConnectionFailed(state.Endpoint.Shown, problem);
        }

        lock (_lock)
        {
            if (problem is not null)
            {
                state.Problem = problem;
                LastUnreachable = state;
            }

            state.Pause = state.Pause == TimeSpan.Zero ? FirstPause : Min(state.Pause * 1.6, LongestPause);
            var jittered = state.Pause * (0.9 + (Random.Shared.NextDouble() * 0.2));
            state.RetryAt = _options.Time.GetTimestamp()
                + (long)(jittered.TotalSeconds * _options.Time.TimestampFrequency);
        }
    }

    public void Succeeded(EndpointState state)
    {
        if (state.Pause != TimeSpan.Zero)
        {
            lock (_lock)
            {
                state.Pause = TimeSpan.Zero;
                state.RetryAt = 0;
            }
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            foreach (var state in _all.Values)
            {
                state.Channel.Dispose();
            }
        }
    }

    private static TlsClient Open(EtcdTlsOptions files, TimeProvider time) => new(
        new TlsClientOptions
        {
            CertFile = files.CertificateFile ?? "",
            KeyFile = files.KeyFile ?? "",
            TrustedCAFile = files.CaFile ?? "",
            SkipsVerification = files.InsecureSkipVerify,
        },
        time);

    private static TimeSpan Min(TimeSpan left, TimeSpan right) => left < right ? left : right;

    private static TimeSpan Max(TimeSpan left, TimeSpan right) => left > right ? left : right;

    private EndpointState[] Usable(string? only) =>
        only is not null && _all.TryGetValue(only, out var state) ? [state] : _current;

    // A delay of less than a millisecond ends at once, and its caller would spin.
    private TimeSpan Left(EndpointState state, long now) => state.RetryAt <= now
        ? TimeSpan.Zero
        : TimeSpan.FromMilliseconds(Math.Ceiling(_options.Time.GetElapsedTime(now, state.RetryAt).TotalMilliseconds));

    // Throws the same exception as a failed call, so that a command that visits all endpoints continues with the next
    // one.
    private EndpointState TryStateOf(string text)
    {
        try
        {
            if (_all.TryGetValue(text, out var known))
            {
                return known;
            }

            List<string> warnings = [];
            var state = StateOf(EndpointCheck.Parse([text], HasTls, warnings)[0]);
            warnings.ForEach(warning => _options.Observer?.Warn(warning));
            return state;
        }
        catch (UriFormatException problem)
        {
            throw new EtcdException(StatusCode.Unavailable, problem.Message, problem);
        }
    }

    private EndpointState StateOf(Endpoint endpoint)
    {
        if (!_all.TryGetValue(endpoint.Text, out var state))
        {
            _all[endpoint.Text] = state = new EndpointState(endpoint, Connect(endpoint));
        }

        return state;
    }

    private GrpcChannel Connect(Endpoint endpoint) => new(
        endpoint.Address,
        new GrpcChannelOptions
        {
            Tls = endpoint.IsTls ? _options.TlsAuthentication : null,
            TlsClient = _tls,
            Authority = AuthorityOf(endpoint),
            UnixPath = endpoint.UnixPath,
            Proxy = _options.Proxy,
            ConnectTimeout = TimeLimits.IsLimit(_options.DialTimeout)
                ? Max(_options.DialTimeout, ShortestConnectTimeout)
                : null,
            KeepAliveTime = _options.KeepAliveTime is { } time && TimeLimits.IsLimit(time, orLess: true)
                ? Max(time, ShortestKeepAlive)
                : null,
            KeepAliveTimeout = _options.KeepAliveTimeout == TimeSpan.Zero
                ? DefaultKeepAliveTimeout
                : Min(Max(_options.KeepAliveTimeout, ShortestKeepAliveTimeout), TimeLimits.Longest),
            PingsIdleConnections = _options.PingsIdleConnections,
            SendBytesMax = _options.SendBytesMax,
            ReceiveBytesMax = _options.ReceiveBytesMax,
        });

    // Returns null to use the address itself.
    private string? AuthorityOf(Endpoint endpoint)
    {
        if (!endpoint.IsTls)
        {
            return null;
        }

        var name = _options.TlsAuthentication is { } given ? given.TargetHost : _options.Tls?.ServerName;
        return name is { Length: > 0 } ? name : endpoint.UnixPath is null ? null : endpoint.ServerName;
    }
}
