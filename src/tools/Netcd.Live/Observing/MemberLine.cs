using Netcd.Client;
using Netcd.Doctor.Observed;

namespace Netcd.Live.Observing;

/// <summary>
/// The gRPC connection to one endpoint. It logs in only when the member refuses a call, because a login needs a
/// quorum. Thread safe.
/// </summary>
internal sealed class MemberLine : IAsyncDisposable
{
    private const int WatchBytesMax = 32 * 1024 * 1024;

    private readonly Lazy<EtcdClient> _anonymous;
    private readonly Lazy<EtcdClient>? _user;
    private volatile bool _hasLoggedIn;

    public MemberLine(string endpoint, EtcdClientOptions options)
    {
        options = options with
        {
            Endpoints = [endpoint],
            FailsFast = true,
            AttemptsMax = 1,
            AttemptFailed = null,
            CommandTimeout = null,
            EndpointSyncInterval = null,
            DialTimeout = TimeSpan.Zero,
            WatchBytesMax = WatchBytesMax,
        };
        _anonymous = new(() => new EtcdClient(options with { Username = null, Password = null, Token = null }));
        _user = options is { Username.Length: > 0, Password.Length: > 0 } or { Token.Length: > 0 }
            ? new(() => new EtcdClient(options))
            : null;
    }

    /// <summary>Whether the member has refused a call without a login, which it does only if it has users.</summary>
    public bool WasDenied { get; private set; }

    /// <summary>Returns the answer, or why there is none. Cancellation counts as silence.</summary>
    /// <param name="call">The call.</param>
    /// <param name="deadline">Ends the call.</param>
    /// <param name="loginDeadline">Ends the call instead, if it needs a login.</param>
    public async Task<(T? Answer, ProbeFailure? Failure)> AskAsync<T>(
        Func<EtcdClient, CancellationToken, Task<T>> call, CancellationToken deadline,
        CancellationToken? loginDeadline = null)
        where T : class
    {
        var first = await TryAsync(_anonymous, call, deadline);
        if (first.Failure?.Kind != FailureKind.Denied || _user is null)
        {
            return first;
        }

        var second = await TryAsync(_user, call, loginDeadline ?? deadline);
        if (second.Failure is null)
        {
            _hasLoggedIn = true;
        }

        return second.Failure?.Kind is FailureKind.Silent or FailureKind.Other && !_hasLoggedIn
            ? (null, new ProbeFailure(FailureKind.Denied, $"the login failed: {second.Failure.Text}"))
            : second;
    }

    /// <summary>Makes a call without a login, and returns why it failed; null if it did not.</summary>
    public async Task<ProbeFailure?> TryAnonymouslyAsync<T>(
        Func<EtcdClient, CancellationToken, Task<T>> call, CancellationToken deadline)
        where T : class
    {
        var (_, failure) = await TryAsync(_anonymous, call, deadline);
        if (failure?.Kind == FailureKind.Denied)
        {
            WasDenied = true;
        }

        return failure;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var client in new[] { _anonymous, _user })
        {
            if (client is { IsValueCreated: true })
            {
                await client.Value.DisposeAsync();
            }
        }
    }

    private static async Task<(T? Answer, ProbeFailure? Failure)> TryAsync<T>(
        Lazy<EtcdClient> client, Func<EtcdClient, CancellationToken, Task<T>> call, CancellationToken cancellation)
        where T : class
    {
        try
        {
            return (await call(client.Value, cancellation), null);
        }
        catch (Exception problem) when (Failures.IsExpected(problem))
        {
            return (null, Failures.Of(problem));
        }
    }
}
