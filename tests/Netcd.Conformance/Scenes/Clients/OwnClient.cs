using Netcd.Client;

namespace Netcd.Conformance.Scenes.Clients;

/// <summary>The client library of this project.</summary>
internal sealed class OwnClient(ClientRoute route) : ISceneClient
{
    private readonly List<EtcdSession> _sessions = [];

    private readonly EtcdClient _client = new(new EtcdClientOptions
    {
        Endpoints = route.Endpoints,
        CommandTimeout = TimeSpan.FromSeconds(ISceneClient.CallSeconds),
        Tls = route.Certificates is null ? null : new EtcdTlsOptions { CaFile = route.Certificates.CaFile },
        Username = route.Password is null ? null : "root",
        Password = route.Password,
    });

    // Before a scene, all clients start at once, which can hold up this process for longer than a call may take.
    private EtcdClient Patient => _client.WithTimeout(TimeSpan.FromSeconds(30));

    public Task PutAsync(string key, string value) => _client.Kv.PutAsync(key, value);

    public async Task<string?> GetAsync(string key) =>
        (await _client.Kv.GetAsync(key)).Kvs.FirstOrDefault()?.Value.ToStringUtf8();

    public async Task WatchAsync(string prefix, long fromRevision, Action<string, long> seen, CancellationToken end)
    {
        var options = new WatchOptions { IsPrefix = true, StartRevision = fromRevision };
        await foreach (var response in _client.Watch.WatchAsync(prefix, options, end))
        {
            foreach (var pair in response.Events.Select(one => one.Kv))
            {
                seen(pair.Key.ToStringUtf8(), pair.ModRevision);
            }
        }
    }

    public async Task<string?> HoldLeaseAsync(string key)
    {
        await Patient.Kv.PutAsync(key, "held", new PutOptions { Lease = (await OpenAsync()).Lease });
        return key;
    }

    public async Task<string?> HoldLockAsync(string name)
    {
        var mutex = new EtcdLock(await OpenAsync(), name);
        await mutex.LockAsync();
        return mutex.Key.ToString();
    }

    public async ValueTask DisposeAsync()
    {
        // A revocation would wait for a cluster that may be down.
        await Task.WhenAll(_sessions.Select(static session => session.OrphanAsync().AsTask()));
        await _client.DisposeAsync();
    }

    private async Task<EtcdSession> OpenAsync()
    {
        _sessions.Add(await EtcdSession.OpenAsync(Patient, ttlSeconds: ISceneClient.LeaseSeconds));
        return _sessions[^1];
    }
}
