using Google.Protobuf;
using Netcd.Conformance.Disks;
using Netcd.Conformance.Infrastructure;
using Netcd.Grpc.Client;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;
using Xunit.Abstractions;

namespace Netcd.Conformance.Durability;

/// <summary>
/// The real program on a full disk and on a disk with failing syncs. It exits, or rejects writes with the alarm as etcd
/// does. Acknowledged writes are still there after a restart.
/// </summary>
public sealed class DiskFaultTests(ITestOutputHelper output)
{
    private const int WriterCount = 8;
    private const int ValueBytes = 64 * 1024;
    private const int PutsMax = 2000;

    // The first log segment takes 64 MiB. The smaller disk has no room for the database, the larger one none for a
    // third segment.
    [Theory]
    [InlineData(90)]
    [InlineData(170)]
    public async Task A_full_disk_loses_no_acknowledged_write(int megabytes)
    {
        using var directory = new TemporaryDirectory();
        await using var disk = await SmallDisk.InMemoryAsync(directory.File("disk"), megabytes * SmallDisk.Megabyte);
        var acknowledged = new List<(string Key, long Revision)>();
        await using (var server = await EtcdServer.StartAsync(ServerKind.Netcd, disk.File("data")))
        {
            using var client = new V3Client(server.ClientUrl);
            await Task.WhenAll(
                Enumerable.Range(0, WriterCount).Select(writer => FillAsync(client, writer, acknowledged)));
            output.WriteLine($"{megabytes} MiB: {acknowledged.Count} writes acknowledged");
            Assert.NotInRange(acknowledged.Count, WriterCount * PutsMax, int.MaxValue);
            if (await HasAlarmAsync(client))
            {
                await server.KillAsync();
            }
            else
            {
                Assert.Equal(1, await server.WaitForExitAsync());
                Assert.Contains("no space left on device", server.Log, StringComparison.OrdinalIgnoreCase);
            }
        }

        await disk.ResizeAsync((megabytes + 400) * SmallDisk.Megabyte);
        await CheckAsync(disk.File("data"), acknowledged);
    }

    // The first log segment fits, but not the database.
    [Fact]
    public async Task A_member_that_hits_the_file_size_limit_logs_the_error_and_exits()
    {
        const string Limit = "ulimit -c 0; ulimit -f 70000; exec env --default-signal=XFSZ \"$@\"";
        using var directory = new TemporaryDirectory();
        var client = $"http://127.0.0.1:{FreePorts.Take()}";
        var acknowledged = new List<(string Key, long Revision)>();
        await using (var server = LaunchUnder(
            ["bash", "-c", Limit, "limited"],
            client, directory))
        {
            using var v3 = new V3Client(client);
            await Task.WhenAny(server.WaitForLogAsync("serving client traffic", TimeSpan.FromMinutes(2)));
            await FillAsync(v3, 0, acknowledged);
            Assert.Equal(1, await server.WaitForExitAsync());
            Assert.Contains("file too large", server.Log, StringComparison.OrdinalIgnoreCase);
        }

        Assert.NotEmpty(acknowledged);
        await CheckAsync(directory.File("data"), acknowledged);
    }

    [Theory]
    [InlineData("EINTR")]
    [InlineData("EOPNOTSUPP")]
    public async Task A_member_serves_on_a_file_system_without_preallocation(string error)
    {
        using var directory = new TemporaryDirectory();
        var client = $"http://127.0.0.1:{FreePorts.Take()}";
        await using var server = LaunchUnder(
            [
                "strace", "-D", "-f", "-qq", "-o", directory.File("trace"), "-e", "trace=fallocate",
                "-e", $"inject=fallocate:error={error}",
            ],
            client, directory);
        await server.WaitForLogAsync("serving client traffic", TimeSpan.FromMinutes(2));
        using var v3 = new V3Client(client);
        Assert.Equal(2, (await v3.PutAsync("k", "v")).Header.Revision);
        Assert.Contains($"= -1 {error} ", await File.ReadAllTextAsync(directory.File("trace")), StringComparison.Ordinal);
    }

    // strace counts the calls of each thread, so the number counts only the log's syncs. The last one is in the second
    // segment, which was opened under a temporary name.
    [Theory]
    [InlineData(1)]
    [InlineData(10)]
    [InlineData(200)]
    [InlineData(1100)]
    public async Task A_member_exits_after_a_failed_sync_without_an_acknowledgement(int number)
    {
        using var directory = new TemporaryDirectory();
        var trace = directory.File("trace");
        var client = $"http://127.0.0.1:{FreePorts.Take()}";
        var acknowledged = new List<(string Key, long Revision)>();
        string log;
        await using (var server = LaunchUnder(
            [
                "strace", "-D", "-f", "-qq", "-y", "-o", trace, "-e", "trace=fdatasync",
                "-e", $"inject=fdatasync:error=EIO:when={number}",
            ],
            client, directory))
        {
            // One writer waits for each answer, so every acknowledgement needs its own sync.
            using var v3 = new V3Client(client);
            await Task.WhenAny(server.WaitForLogAsync("serving client traffic", TimeSpan.FromMinutes(2)));
            await FillAsync(v3, 0, acknowledged);
            Assert.Equal(1, await server.WaitForExitAsync());
            log = server.Log;
        }

        var syncs = SyncsOf(await File.ReadAllLinesAsync(trace));
        var failures = syncs.FindAll(sync => sync.Text.Contains("(INJECTED)", StringComparison.Ordinal));
        var failed = failures.FirstOrDefault();
        Assert.True(failed.Text is not null, "no sync failed");
        var file = FileOf(failed.Text);
        Assert.NotEmpty(file);
        Assert.Contains(
            failures.Select(sync => $"/{Path.GetFileName(FileOf(sync.Text))}: input/output error"),
            error => log.Contains(error, StringComparison.OrdinalIgnoreCase));
        Assert.DoesNotContain(syncs, sync => sync.Begun > failed.Ended && FileOf(sync.Text) == file);
        Assert.True(
            acknowledged.Count <= syncs.Count(sync => FileOf(sync.Text).EndsWith(".wal", StringComparison.Ordinal)
                && sync.Text.EndsWith("= 0", StringComparison.Ordinal)),
            $"{acknowledged.Count} writes acknowledged\n{string.Join('\n', syncs)}");
        output.WriteLine($"sync {number}, of {file}: {acknowledged.Count} writes acknowledged");
        await CheckAsync(directory.File("data"), acknowledged);
    }

    // If the calls of two threads overlap, strace splits a call into two lines: "FILE <unfinished ...>" and "<...
    // resumed> RESULT".
    private static EtcdServer LaunchUnder(string[] wrapper, string client, TemporaryDirectory directory)
    {
        var peer = $"http://127.0.0.1:{FreePorts.Take()}";
        return EtcdServer.LaunchUnder(
            wrapper,
            ServerKind.Netcd, client, StartFlags.Of("m1", directory.File("data"), client, peer));
    }

    private static List<(int Begun, int Ended, string Text)> SyncsOf(string[] lines)
    {
        var syncs = new List<(int, int, string)>();
        var unfinished = new Dictionary<string, (int Begun, string Text)>(StringComparer.Ordinal);
        for (var number = 0; number < lines.Length; number++)
        {
            var line = lines[number];
            var thread = line[..line.IndexOf(' ', StringComparison.Ordinal)];
            if (line.Contains("<unfinished ...>", StringComparison.Ordinal))
            {
                unfinished[thread] = (number, line);
            }
            else if (line.Contains("resumed>", StringComparison.Ordinal) && unfinished.Remove(thread, out var before))
            {
                syncs.Add((before.Begun, number, before.Text + line[line.IndexOf("resumed>", StringComparison.Ordinal)..]));
            }
            else
            {
                syncs.Add((number, number, line));
            }
        }

        return syncs;
    }

    private static string FileOf(string line)
    {
        var (start, end) = (line.IndexOf('<'), line.IndexOf('>'));
        return start >= 0 && end > start ? line[(start + 1)..end] : "";
    }

    private static async Task FillAsync(V3Client client, int writer, List<(string Key, long Revision)> acknowledged)
    {
        try
        {
            for (var number = 0; number < PutsMax; number++)
            {
                var key = $"{writer}/{number}";
                var put = new PutRequest { Key = V3Client.Bytes(key), Value = ValueOf(key) };
                var answer = await client.PutAsync(put);
                lock (acknowledged)
                {
                    acknowledged.Add((key, answer.Header.Revision));
                }
            }
        }
        catch (Exception problem) when (problem is GrpcException or IOException or HttpRequestException)
        {
            // The member has exited or rejects writes.
        }
    }

    private static ByteString ValueOf(string key)
    {
        var value = new byte[ValueBytes];
        Array.Fill(value, (byte)key.Sum(c => c * 31));
        return ByteString.CopyFrom(value);
    }

    private static async Task<bool> HasAlarmAsync(V3Client client)
    {
        try
        {
            var alarms = await client.AlarmAsync(new AlarmRequest());
            return alarms.Alarms.Any(alarm => alarm.Alarm == AlarmType.Nospace);
        }
        catch (Exception problem) when (problem is GrpcException or IOException or HttpRequestException)
        {
            return false;
        }
    }

    private static async Task CheckAsync(string data, List<(string Key, long Revision)> acknowledged)
    {
        await using (var server = await EtcdServer.StartAsync(ServerKind.Netcd, data))
        {
            using var client = new V3Client(server.ClientUrl);
            var revision = (await client.StatusAsync()).Header.Revision;
            foreach (var (key, written) in acknowledged)
            {
                var kv = (await client.RangeAsync(new RangeRequest { Key = V3Client.Bytes(key) })).Kvs.Single();
                Assert.Equal(written, kv.ModRevision);
                Assert.Equal(ValueOf(key), kv.Value);
                Assert.True(written <= revision, "the revision went back");
            }

            await server.StopAsync();
        }

        await KilledDatabaseCheck.RunAsync(Path.Combine(data, "member", "snap", "db"));
    }
}
