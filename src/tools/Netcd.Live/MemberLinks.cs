using System.Collections.Concurrent;
using System.Globalization;
using Netcd.Client;
using Netcd.Doctor.Observed;
using Netcd.Grpc;
using Netcd.Live.Observing;
using Netcd.Proto.EtcdServer;

namespace Netcd.Live;

/// <summary>The connections to single members. Their calls have the short time limit. Thread safe.</summary>
internal sealed class MemberLinks(EtcdClientOptions options, TimeSpan timeout, Func<string, string?> environment)
    : IAsyncDisposable
{
    // An expired token costs one attempt.
    private const int AttemptsMax = 3;

    private readonly ConcurrentDictionary<(string Endpoint, bool HasUser), Lazy<EtcdClient>> _clients = new();

    public MetricsAddresses Metrics { get; init; } = MetricsAddresses.Usual;

    private bool HasUser => options is { Username.Length: > 0 } or { Token.Length: > 0 };

    /// <summary>Whether an error is the fault of a member or an address, and not ours.</summary>
    public static bool IsFailure(Exception problem) => problem is EtcdException or FormatException
        or ArgumentException or Google.Protobuf.InvalidProtocolBufferException;

    public static bool IsDenial(Exception problem) => problem is EtcdException error
        && (error.Code is StatusCode.PermissionDenied or StatusCode.Unauthenticated
            || error.Description.StartsWith("auth: ", StringComparison.Ordinal)
            || error.Is(EtcdErrors.UserEmpty) || error.Is(EtcdErrors.AuthFailed) || error.Is(EtcdErrors.UserNotFound));

    public static string TextOf(Exception problem) => problem switch
    {
        EtcdException { Code: StatusCode.DeadlineExceeded } => "no answer in time",
        _ when problem.GetBaseException() is HttpProtocolException => "the connection broke, or got no answer",
        _ when problem.GetBaseException() is not EtcdException and var cause
            && !EtcdErrors.IsKnown(problem.Message) => cause.Message.TrimEnd('.'),
        _ => problem.Message,
    };

    /// <summary>Returns a number from a page of metrics; 0 if the page lacks it.</summary>
    public static long Gauge(string page, string name) =>
        page.Split('\n').FirstOrDefault(line => line.StartsWith($"{name} ", StringComparison.Ordinal)) is { } found
        && double.TryParse(found.AsSpan(name.Length), CultureInfo.InvariantCulture, out var value)
            ? (long)value
            : 0;

    public EtcdClientOptions OptionsOf(string endpoint) => options with
    {
        Endpoints = [endpoint],
        FailsFast = true,
        AttemptsMax = AttemptsMax,
        AttemptFailed = null,
        EndpointSyncInterval = null,
        CommandTimeout = timeout,
        DialTimeout = options.DialTimeout > timeout ? options.DialTimeout : timeout,
    };

    public EtcdClient Of(string endpoint) => Of(endpoint, HasUser);

    /// <summary>Logs in only if the member demands it, because a login needs a quorum.</summary>
    /// <param name="endpoint">The member.</param>
    /// <param name="login">The member to log in at, which must not be a learner.</param>
    /// <param name="call">The call.</param>
    public async Task<T> AskAsync<T>(string endpoint, string login, Func<EtcdClient, Task<T>> call)
    {
        try
        {
            return await call(Of(endpoint, hasUser: false));
        }
        catch (EtcdException problem) when (HasUser && IsDenial(problem))
        {
            return await call(login == endpoint ? Of(endpoint) : Of(login).ForEndpoint(endpoint));
        }
    }

    public Task<StatusResponse> StatusAsync(string endpoint, string login, CancellationToken cancellation) =>
        AskAsync(endpoint, login, client => client.Maintenance.StatusAsync(endpoint, cancellation));

    /// <summary>Returns the page of metrics from a client port, or else from a member's other port; or empty.</summary>
    public async Task<string> MetricsAsync(string endpoint, ulong memberId, CancellationToken cancellation)
    {
        Task<string?> ReadAsync(string url) =>
            new EndpointPages(url, options.Tls, environment).TryReadAsync("/metrics", cancellation);
        var usesTls = endpoint.StartsWith("https:", StringComparison.Ordinal) || options.Tls is not null;
        return await ReadAsync(endpoint)
            ?? (await Task.WhenAll(Metrics.Of(endpoint, usesTls).Select(ReadAsync))).FirstOrDefault(
                page => MetricsSample.Parse(page ?? "", at: 0).MemberId() == StatusReader.Hex(memberId))
            ?? "";
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var client in _clients.Values.Where(static client => client.IsValueCreated))
        {
            await client.Value.DisposeAsync();
        }
    }

    private EtcdClient Of(string endpoint, bool hasUser) => _clients.GetOrAdd(
        (endpoint, hasUser),
        key => new Lazy<EtcdClient>(() => new EtcdClient(
            key.HasUser
                ? OptionsOf(key.Endpoint)
                : OptionsOf(key.Endpoint) with { Username = null, Password = null, Token = null }))).Value;
}
