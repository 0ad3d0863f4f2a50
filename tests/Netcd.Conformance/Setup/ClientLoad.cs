using System.Collections.Concurrent;
using Netcd.Client;
using Netcd.TestKit;

namespace Netcd.Conformance.Setup;

/// <summary>Writes and reads through a client that knows all endpoints. It repeats no request itself.</summary>
internal sealed class ClientLoad : IAsyncDisposable
{
    private const string Prefix = "load/";

    private readonly ConcurrentQueue<EtcdClient> _clients = [];
    private readonly Task[] _writers;
    private volatile EtcdClient _client;
    private volatile bool _isStopping;
    private int _next;

    public ClientLoad(EtcdClient client, int writers, TimeSpan pause)
    {
        _clients.Enqueue(_client = client);
        _writers = [.. Enumerable.Range(0, writers).Select(_ => Task.Run(() => WriteAsync(pause)))];
    }

    /// <summary>The revision of each key whose put was acknowledged.</summary>
    public ConcurrentDictionary<string, long> Acknowledged { get; } = new(StringComparer.Ordinal);

    public ConcurrentQueue<string> Failures { get; } = [];

    /// <summary>What the operator is doing, for the text of a failure.</summary>
    public string Phase { get; set; } = "";

    public static async Task<Dictionary<string, long>> ReadAsync(EtcdClient client) =>
        (await client.Kv.GetAsync(Prefix, new GetOptions { IsPrefix = true })).Kvs
            .ToDictionary(kv => kv.Key.ToStringUtf8(), kv => kv.ModRevision, StringComparer.Ordinal);

    /// <summary>Continues with another client, as a program does that reloads its certificates.</summary>
    public Task UseAsync(EtcdClient client)
    {
        _clients.Enqueue(_client = client);
        return WaitForWritesAsync(50);
    }

    public Task WaitForWritesAsync(int count)
    {
        var goal = Acknowledged.Count + count;
        return Eventually.UntilAsync("too few writes were acknowledged", () => Task.FromResult(Seen.Note(Acknowledged.Count) >= goal));
    }

    /// <summary>Lets the requests that are under way end.</summary>
    public Task StopAsync()
    {
        _isStopping = true;
        return Task.WhenAll(_writers);
    }

    public async ValueTask DisposeAsync()
    {
        _isStopping = true;
        foreach (var client in _clients)
        {
            await client.DisposeAsync();
        }

        await StopAsync();
    }

    private async Task WriteAsync(TimeSpan pause)
    {
        while (!_isStopping)
        {
            var (key, phase) = ($"{Prefix}{Interlocked.Increment(ref _next):d8}", Phase);
            try
            {
                Acknowledged[key] = (await _client.Kv.PutAsync(key, key)).Header.Revision;
                if (pause > TimeSpan.Zero && (await _client.Kv.GetAsync(key)).Count != 1)
                {
                    Failures.Enqueue($"{phase}: a read missed {key}");
                }
            }
            catch (Exception problem) when (problem is EtcdException or ObjectDisposedException)
            {
                Failures.Enqueue($"{phase}: {problem.Message}");
            }

            await Task.Delay(pause);
        }
    }
}
