using Netcd.Client.Endpoints;

namespace Netcd.Client.Calls;

/// <summary>
/// The token of a client that logs in with a user's name and password. It is requested before the first call, and
/// renewed when a server rejects it. Thread safe: if many calls are rejected at once, they share one request for a new
/// token.
/// </summary>
internal sealed class Token(EtcdClientOptions options, EndpointSet endpoints) : IDisposable
{
    private readonly SemaphoreSlim _one = new(1, 1);
    private readonly bool _hasUser = options.Username is { Length: > 0 } && options.Password is { Length: > 0 };
    private string? _text = options.Token;
    private int _generation;

    /// <summary>The token that the client has now; empty for none.</summary>
    public string Current => _text ?? "";

    /// <summary>Whether an error text means that the call should be repeated with a new token.</summary>
    public bool IsRefused(string description) =>
        options.Token is null
        && ((_hasUser && description == EtcdErrors.UserEmpty)
            || description is EtcdErrors.InvalidAuthToken or EtcdErrors.AuthOldRevision);

    /// <summary>Returns the token to send; empty for none.</summary>
    public ValueTask<string> GetAsync(RetryingCaller caller, bool renew, CancellationToken cancellationToken) =>
        options.Token is not null || !_hasUser || (_text is not null && !renew)
            ? ValueTask.FromResult(_text ?? "")
            : new ValueTask<string>(FetchAsync(caller, cancellationToken));

    /// <summary>Requests a new token. Without a user it does nothing, and the caller just repeats the call.</summary>
    public Task RenewAsync(RetryingCaller caller, CancellationToken cancellationToken) =>
        _hasUser ? FetchAsync(caller, cancellationToken) : Task.CompletedTask;

    public void Dispose() => _one.Dispose();

    private async Task<string> FetchAsync(RetryingCaller caller, CancellationToken cancellationToken)
    {
        var seen = Volatile.Read(ref _generation);
        await _one.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (_text is not null && seen != _generation)
            {
                return _text;
            }

            _text = await new Login(options, endpoints, caller).GetTokenAsync(_text is null, cancellationToken)
                .ConfigureAwait(false);
            _generation++;
            return _text;
        }
        finally
        {
            _one.Release();
        }
    }
}
