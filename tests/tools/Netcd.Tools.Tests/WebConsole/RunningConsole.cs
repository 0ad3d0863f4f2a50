using System.Collections.Concurrent;
using System.Net;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Netcd.Client;
using Netcd.Disk;
using Netcd.Doctor.Results;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;
using Netcd.Offline;
using Netcd.Offline.Reading;
using Netcd.Testing;
using Netcd.TestKit;
using Netcd.WebConsole.Sources;

namespace Netcd.WebConsole.Tests;

/// <summary>A console on a member of its own, and a client with the token. It fails if the console logs a mistake.</summary>
internal sealed class RunningConsole : IAsyncDisposable
{
    private static readonly ObjectSettings Objects = new(KindTable.BuiltIn, null, null, []);

    private readonly ConcurrentQueue<string> _mistakes = [];
    private readonly TemporaryDirectory _directory = new();
    private readonly EtcdTestCluster _cluster;
    private ConsoleSource? _source;
    private ConsoleServer? _server;

    private RunningConsole(EtcdTestCluster cluster) => _cluster = cluster;

    public EtcdClient Client => _cluster.Client;

    public HttpClient Http { get; } = new(new SocketsHttpHandler { UseCookies = false, UseProxy = false });

    public Uri Url => new(_server!.Url);

    public string Token => Url.Query["?token=".Length..];

    public static async Task<RunningConsole> StartAsync(bool allowsWrites = false, ConsoleOptions? options = null, string[]? memberFlags = null)
    {
        var console = new RunningConsole(await EtcdTestCluster.StartAsync(new EtcdTestClusterOptions { Flags = memberFlags ?? [] }));
        await console.ServeAsync(console.ClusterSource(allowsWrites, backup: null), options);
        return console;
    }

    public static byte[] Stored(string yaml) => ObjectWriter.Write((JsonObject)YamlText.Read(yaml)!, ValueEncoding.Protobuf, KindTable.BuiltIn);

    /// <summary>From now on it shows a snapshot of the member, or the member with that snapshot as its backup.</summary>
    public async Task SnapshotAsync(bool isBackup = false, Func<Task>? beforeKeys = null)
    {
        await using (var file = File.Create(_directory.File("backup.db")))
        {
            await foreach (var piece in Client.Maintenance.SnapshotPartsAsync())
            {
                await file.WriteAsync(piece.Blob);
            }
        }

        var reader = FileReader.Open(new OfflineTools(RealDisk.Instance), _directory.File("backup.db"));
        var files = new FileSource(beforeKeys is null ? reader : new Interrupted(reader, beforeKeys), ["--from=backup.db"], Objects);
        await ServeAsync(isBackup ? ClusterSource(allowsWrites: true, files) : files, options: null);
    }

    public async Task<(HttpStatusCode Status, string Body)> SendAsync(string path, HttpMethod? method = null, string? text = null)
    {
        using var request = new HttpRequestMessage(method ?? HttpMethod.Get, new Uri($"{Url.GetLeftPart(UriPartial.Authority)}/api/{path}", new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true }));
        request.Content = text is null ? null : new StringContent(text);
        request.Headers.Authorization = new("Bearer", Token);
        using var response = await Http.SendAsync(request);
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    /// <summary>Returns the last answer, which must be the last line.</summary>
    public async Task<JsonNode> AskAsync(string path, HttpMethod? method = null, string? text = null)
    {
        var (_, body) = await SendAsync(path, method, text);
        return JsonNode.Parse(body.TrimEnd().Split('\n')[^1])!["answer"] ?? throw new InvalidOperationException(body);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        await _cluster.DisposeAsync();
        Http.Dispose();
        _directory.Dispose();
        Assert.Empty(_mistakes);
    }

    private ClusterSource ClusterSource(bool allowsWrites, FileSource? backup) =>
        new(Client.Options, TimeSpan.FromMinutes(1), CommandText.Plain, Objects) { AllowsWrites = allowsWrites, Backup = backup };

    private async Task ServeAsync(ConsoleSource source, ConsoleOptions? options)
    {
        await StopAsync();
        _source = source;
        for (var port = Random.Shared.Next(10_000, 15_000); _server is null; port++)
        {
            try
            {
                var address = new IPEndPoint(IPAddress.Loopback, port);
                _server = await ConsoleServer.StartAsync(source, (options ?? new(address)) with { Address = address, Log = _mistakes.Enqueue });
            }
            catch (IOException) when (port < 16_000)
            {
                // The port is taken.
            }
        }
    }

    private async Task StopAsync()
    {
        await (_server?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_source?.DisposeAsync() ?? ValueTask.CompletedTask);
        (_server, _source) = (null, null);
    }

    private sealed class Interrupted(IStoreReader store, Func<Task> beforeKeys) : IStoreReader
    {
        public string Name => store.Name;

        public ValueTask<StoreSummary> GetStateAsync(CancellationToken cancellation) => store.GetStateAsync(cancellation);

        public async IAsyncEnumerable<StoredKey> ReadKeysAsync(KeySpan span, long revision, bool withValues, [EnumeratorCancellation] CancellationToken cancellation)
        {
            await beforeKeys();
            await foreach (var key in store.ReadKeysAsync(span, revision, withValues, cancellation))
            {
                yield return key;
            }
        }

        public IAsyncEnumerable<KeyChange> ReadChangesAsync(KeySpan span, long first, long last, CancellationToken cancellation) =>
            store.ReadChangesAsync(span, first, last, cancellation);

        public ValueTask DisposeAsync() => store.DisposeAsync();
    }
}
