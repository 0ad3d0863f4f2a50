using Netcd.Client;
using Netcd.Doctor.Observed;

namespace Netcd.Live.Observing;

/// <summary>
/// The gRPC connection to one endpoint. It logs in only when the member refuses a call, because a login needs a
/// quorum. Thread safe.
/// </summary>
internal sealed class MemberLine : IAsyncDisposable
{
    private readonly Lazy<EtcdClient> _anonymous;
    private readonly Lazy<EtcdClient>? _user;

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
        };
        _anonymous = new(() => new EtcdClient(options with { Username = null, Password = null, Token = null }));
        _user = options is { Username.Length: > 0, Password.Length: > 0 } or { Token.Length: > 0 }
            ? new(() => new EtcdClient(options))
            : null;
    }

    /// <summary>Returns the answer, or why there is none. Cancellation counts as silence.</summary>
    public async Task<(T? Answer, ProbeFailure? Failure)> AskAsync<T>(
        Func<EtcdClient, CancellationToken, Task<T>> call, CancellationToken cancellation, bool mayLogIn = true)
        where T : class
    {
        var first = await TryAsync(_anonymous, call, cancellation);
        if (first.Failure?.Kind != FailureKind.Denied || _user is null || !mayLogIn)
        {
            return first;
        }

        var second = await TryAsync(_user, call, cancellation);
        return second.Failure?.Kind == FailureKind.Silent
            ? (null, new ProbeFailure(FailureKind.Denied, "it needs a login, which did not finish in time"))
            : second;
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
