using System.Text.Json.Nodes;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Takeover;

/// <summary>
/// Damaged and incomplete data directories of etcd 3.5.30. netcd starts if etcd does, with the same keys, and otherwise
/// refuses to start (docs/reference/refusals.md).
/// </summary>
public sealed class DamagedDirectoryTests(DamagedDirectoryTests.SoundDirectory sound)
    : IClassFixture<DamagedDirectoryTests.SoundDirectory>
{
    private const int PageBytes = 4096;
    private const int MetaRootOffset = 40;

    private static readonly Dictionary<string, Action<string, string>> Damages = new(StringComparer.Ordinal)
    {
        ["log: a byte in the middle"] = (data, _) => Flip(Log(data), TextBefore(Log(data), LogEnd(data) / 2)),
        ["log: a byte of the last record"] = (data, _) => Flip(Log(data), LogEnd(data) - 12),
        ["log: last record cut"] = (data, _) => Cut(Log(data), LogEnd(data) - 10),
        ["log: empty file"] = (data, _) => Cut(Log(data), 0),
        ["log: other files"] = (data, _) => File.WriteAllText(data + "/member/wal/9.tmp", "x"),
        ["snapshots: newest empty"] = (data, _) => Cut(Snapshots(data)[^1], 0),
        ["snapshots: newest unreadable"] = (data, _) =>
        {
            // Tests may run as root, which can read every file, but even root cannot read a directory as a file.
            var newest = Snapshots(data)[^1];
            File.Delete(newest);
            Directory.CreateDirectory(newest);
        },
        ["snapshots: all damaged"] = (data, _) => Array.ForEach(Snapshots(data), file => Flip(file, 100)),
        ["snapshots: none"] = (data, _) => Array.ForEach(Snapshots(data), File.Delete),
        ["snapshots: one without a record"] = (data, _) => File.Copy(
            Snapshots(data)[^1], data + "/member/snap/00000000000000ff-00000000000000ff.snap"),
        ["database: missing"] = (data, _) => File.Delete(Database(data)),
        ["database: empty"] = (data, _) => Cut(Database(data), 0),
        ["database: older than the snapshot"] = (data, early) => File.Copy(early, Database(data), overwrite: true),
        ["database: three pages"] = (data, _) => Cut(Database(data), 3 * PageBytes),
        ["database: one meta page"] = (data, _) => Flip(Database(data), MetaRootOffset),
        ["database: both meta pages"] = (data, _) =>
        {
            Flip(Database(data), MetaRootOffset);
            Flip(Database(data), PageBytes + MetaRootOffset);
        },
    };

    public static TheoryData<string> AllDirectories => new(Damages.Keys.Prepend("healthy"));

    [Theory]
    [InlineData("log: a byte in the middle",         false)]
    [InlineData("log: a byte of the last record",    false)]
    [InlineData("log: last record cut",              true)]
    [InlineData("log: empty file",                   false)]
    [InlineData("log: other files",                  true)]
    [InlineData("snapshots: newest empty",           true)]
    [InlineData("snapshots: newest unreadable",      true)]
    [InlineData("snapshots: all damaged",            true)]
    [InlineData("snapshots: none",                   true)]
    [InlineData("snapshots: one without a record",   true)]
    [InlineData("database: missing",                 false)]
    [InlineData("database: empty",                   false)]
    [InlineData("database: older than the snapshot", false)]
    [InlineData("database: three pages",             false)]
    [InlineData("database: one meta page",           true)]
    [InlineData("database: both meta pages",         false)]
    public async Task Netcd_starts_on_the_same_data_as_etcd(string damage, bool starts)
    {
        foreach (var kind in new[] { ServerKind.Go, ServerKind.Netcd })
        {
            using var directory = new TemporaryDirectory();
            var data = directory.File("data");
            await ProcessRunner.RunAsync("cp", ["-r", "--sparse=always", sound.Data, data]);
            Damages[damage](data, sound.EarlyDatabase);
            Assert.Equal((kind, starts ? SoundDirectory.Keys : null), (kind, await CountKeysAsync(kind, data)));
        }
    }

    [Theory]
    [MemberData(nameof(AllDirectories))]
    public async Task Etcdutl_doctor_predicts_whether_netcd_starts(string damage)
    {
        using var directory = new TemporaryDirectory();
        var data = directory.File("data");
        await ProcessRunner.RunAsync("cp", ["-r", "--sparse=always", sound.Data, data]);
        Damages.GetValueOrDefault(damage)?.Invoke(data, sound.EarlyDatabase);

        var doctor = await ProcessRunner.RunAsync(Programs.NetcdUtl, ["doctor", "--data-dir", data, "-w", "json"]);
        var answer = JsonNode.Parse(doctor.Output)?["notes"]?.AsArray()[^1]?["rule"]?.GetValue<string>();

        var starts = await CountKeysAsync(ServerKind.Netcd, data) is not null;
        Assert.Equal(starts ? "takeover-yes" : "takeover-no", answer);
        Assert.Equal(starts, doctor.ExitCode < 2);
    }

    // Returns null if the member does not start.
    private async Task<long?> CountKeysAsync(ServerKind kind, string data)
    {
        try
        {
            await using var server = await EtcdServer.StartAsync(kind, data, sound.ClientPort, sound.PeerPort);
            using var client = new V3Client(server.ClientUrl);
            return (await client.EverythingAsync()).Count;
        }
        catch (InvalidOperationException ended) when (ended.Message.Contains("the process ended", StringComparison.Ordinal))
        {
            return null;
        }
    }

    private static string Log(string data) => Directory.GetFiles(data + "/member/wal", "*.wal").Single();

    private static string[] Snapshots(string data) =>
        [.. Directory.GetFiles(data + "/member/snap", "*.snap").Order(StringComparer.Ordinal)];

    private static string Database(string data) => data + "/member/snap/db";

    // The offset after the last byte that is not zero.
    private static int LogEnd(string data) => File.ReadAllBytes(Log(data)).AsSpan().TrimEnd((byte)0).Length;

    // Finds text, because it belongs to the data of an entry. The checksum covers that data, but not everything between
    // entries.
    private static int TextBefore(string path, int offset)
    {
        var bytes = File.ReadAllBytes(path);
        while (bytes.AsSpan(offset, 4).ContainsAnyExceptInRange((byte)'a', (byte)'z'))
        {
            offset--;
        }

        return offset;
    }

    private static void Cut(string path, long length)
    {
        using var file = File.OpenWrite(path);
        file.SetLength(length);
    }

    private static void Flip(string path, int offset)
    {
        using var file = File.Open(path, FileMode.Open);
        file.Position = offset;
        var value = file.ReadByte();
        file.Position = offset;
        file.WriteByte((byte)~value);
    }

    /// <summary>A directory with several snapshots, and a copy of its database from before them.</summary>
    public sealed class SoundDirectory : IAsyncLifetime, IDisposable
    {
        internal const long Keys = 20;

        private readonly TemporaryDirectory _directory = new();

        internal int ClientPort { get; } = FreePorts.Take();

        internal int PeerPort { get; } = FreePorts.Take();

        internal string Data => _directory.File("sound");

        internal string EarlyDatabase => _directory.File("early");

        public async Task InitializeAsync()
        {
            await WriteAsync(keys: 5);
            File.Copy(Database(Data), EarlyDatabase);
            await WriteAsync(Keys);
        }

        public Task DisposeAsync() => Task.CompletedTask;

        public void Dispose() => _directory.Dispose();

        private async Task WriteAsync(long keys)
        {
            await using var server = await EtcdServer.StartAsync(
                ServerKind.Go, Data, ClientPort, PeerPort, "--snapshot-count=5");
            using var client = new V3Client(server.ClientUrl);
            for (var i = 0; i < keys; i++)
            {
                await client.PutAsync($"k{i}", "v");
            }

            await server.StopAsync();
        }
    }
}
