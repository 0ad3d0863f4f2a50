using System.Text;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Salvage;

/// <summary>The files of a stopped member that has had no damage yet, with what it has served and what it had earlier.</summary>
internal sealed class Victim : IDisposable
{
    private readonly TemporaryDirectory _root = new();

    private Victim(ServerKind kind, LogStart start) => (Kind, Start) = (kind, start);

    public static string[] QuickFlags { get; } = ["--heartbeat-interval=10", "--election-timeout=100"];

    public ServerKind Kind { get; }

    public LogStart Start { get; }

    public int PeerPort { get; } = FreePorts.Take();

    public int ClientPort { get; } = FreePorts.Take();

    public string Data => _root.File("data");

    /// <summary>The database some hundred writes before the end.</summary>
    public string EarlierDatabase => _root.File("earlier.db");

    /// <summary>A snapshot that the log continues.</summary>
    public string Backup => _root.File("backup.db");

    /// <summary>A snapshot from before the log's start, unless the log is whole.</summary>
    public string OldBackup => _root.File("old.db");

    public ServedState State { get; private set; } = null!;

    public Dictionary<string, string> Keys { get; private set; } = [];

    public static async Task<Victim> MakeAsync(ServerKind kind, LogStart start)
    {
        var (victim, writes) = (new Victim(kind, start), new ObjectWrites((int)start));
        await victim.RunAsync(async (server, client) =>
        {
            await writes.RunAsync(client, 1000);
            await SaveAsync(server, victim.OldBackup);
            await (start == LogStart.Purged ? FillSegmentAsync(client) : Task.CompletedTask);
        });
        if (start == LogStart.Restored)
        {
            Directory.Delete(victim.Data, recursive: true);
            await victim.RestoreAsync(kind, victim.OldBackup, victim.Data);
        }

        await victim.RunAsync(async (server, client) =>
        {
            await writes.RunAsync(client, 500);
            await client.DefragmentAsync();
            await SaveAsync(server, victim.Backup);
            await writes.RunAsync(client, 300);
        });
        File.Copy(victim.Data + "/member/snap/db", victim.EarlierDatabase);
        await victim.RunAsync(async (server, client) =>
        {
            await writes.RunAsync(client, 350);
            (victim.State, victim.Keys) = (await ServedState.ReadAsync(client), await ReadKeysAsync(client));
            await (start == LogStart.Restored ? Task.CompletedTask : server.KillAsync());
        });
        LogFile.AvoidEndOfBlock(victim.Data);
        if (start == LogStart.Purged)
        {
            File.Delete(victim.Data + "/member/wal/0000000000000000-0000000000000000.wal");
        }

        return victim;
    }

    /// <summary>Returns the value and the lease of each key.</summary>
    public static async Task<Dictionary<string, string>> ReadKeysAsync(V3Client client) => (await client.EverythingAsync()).Kvs
        .ToDictionary(static one => Encoding.Latin1.GetString(one.Key.Span), static one => $"{one.Lease} {one.Value.ToBase64()}", StringComparer.Ordinal);

    public static async Task SaveAsync(EtcdServer server, string file) =>
        _ = (await ProcessRunner.RunAsync(Programs.GoEtcdctl, [$"--endpoints={server.ClientUrl}", "snapshot", "save", file])).Success;

    public async Task RestoreAsync(ServerKind kind, string snapshot, string data) => _ = (await ProcessRunner.RunAsync(
        Programs.Of(kind, "etcdutl"),
        [
            "snapshot", "restore", snapshot, $"--data-dir={data}", "--name=m1", $"--initial-cluster=m1=http://127.0.0.1:{PeerPort}",
            $"--initial-advertise-peer-urls=http://127.0.0.1:{PeerPort}",
        ])).Success;

    public Task<EtcdServer> StartAsync(ServerKind kind, string data) =>
        EtcdServer.StartAsync(kind, data, ClientPort, PeerPort, ["--snapshot-count=300", .. QuickFlags]);

    /// <summary>Copies the files, and returns the new data directory.</summary>
    public async Task<string> CopyAsync(TemporaryDirectory to)
    {
        _ = (await ProcessRunner.RunAsync("cp", ["-a", "--sparse=always", Data, to.File("data")])).Success;
        return to.File("data");
    }

    public override string ToString() => $"{Kind} {Start}";

    public void Dispose() => _root.Dispose();

    private static async Task FillSegmentAsync(V3Client client)
    {
        // The transaction fails, so only the log grows.
        for (var count = 0; count < 66; count++)
        {
            await ObjectWrites.ChangeAsync(client, "filler", 1, new string('x', 1_000_000));
        }
    }

    private async Task RunAsync(Func<EtcdServer, V3Client, Task> work)
    {
        await using var server = await StartAsync(Kind, Data);
        using var client = new V3Client(server.ClientUrl);
        await work(server, client);
        await (server.HasExited ? Task.CompletedTask : server.StopAsync());
    }
}
