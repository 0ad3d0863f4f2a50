using Netcd.Conformance.Infrastructure;
using Netcd.Grpc.Client;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Utl;

/// <summary>
/// <c>etcdutl get --from</c> reads the same from a stopped member's files as the member returns after its next start.
/// </summary>
public sealed class StoredKeysTests : IDisposable
{
    private const int WriterCount = 8;
    private const int RevisionsCompared = 8;

    // Number of writes before the kill. The last of them are only in the log, and not yet in the database.
    private const int WritesMin = 500;

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("etcd-3.5.30-crash", ServerKind.Go)]
    [InlineData("etcd-3.5.30-crash", ServerKind.Netcd)]
    [InlineData("etcd-3.5.30-walcut", ServerKind.Go)]
    [InlineData("etcd-3.5.30-walcut", ServerKind.Netcd)]
    [InlineData("etcd-3.6.14-datadir", ServerKind.Netcd)]
    public async Task Files_of_etcd_are_read_as_each_server_reads_them(string fixture, ServerKind kind)
    {
        Fixtures.Unpack($"{fixture}.tar.gz", _directory.Path);
        await CompareAsync(kind, "fix1", "http://127.0.0.1:41380");
    }

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Go3423)]
    public async Task Killed_member_is_read_with_the_writes_that_are_only_in_its_log(ServerKind kind)
    {
        var (clientPort, peerPort) = (FreePorts.Take(), FreePorts.Take());
        var acknowledged = new long[WriterCount];
        await using (var server = await EtcdServer.StartAsync(kind, _directory.File("data"), clientPort, peerPort))
        {
            using var client = new V3Client(server.ClientUrl, insists: false);
            var writers = acknowledged.Select((_, writer) => WriteAsync(client, writer, acknowledged)).ToArray();
            await Eventually.MatchesAsync(() => acknowledged.Sum(), seen => seen >= WritesMin);
            await server.KillAsync();
            await Task.WhenAll(writers);
        }

        var read = await CompareAsync(kind, "m1", $"http://127.0.0.1:{peerPort}");
        for (var writer = 0; writer < WriterCount; writer++)
        {
            var value = read.Kvs.Single(kv => kv.Key.ToStringUtf8() == $"writer/{writer}").Value.ToStringUtf8();
            Assert.True(long.Parse(value) >= acknowledged[writer], $"{value} is read, {acknowledged[writer]} was acknowledged");
        }
    }

    private static async Task WriteAsync(V3Client client, int writer, long[] acknowledged)
    {
        try
        {
            for (var number = 1; ; number++)
            {
                await client.PutAsync($"writer/{writer}", number.ToString());
                acknowledged[writer] = number;
            }
        }
        catch (Exception problem) when (problem is GrpcException or IOException or HttpRequestException)
        {
            // The member was killed.
        }
    }

    // Reads the files before the member starts, because the member changes them.
    private async Task<RangeResponse> CompareAsync(ServerKind kind, string name, string advertised)
    {
        var data = _directory.File("data");
        var read = await ReadAsync(data, revision: 0);
        var revisions = new List<(long Revision, RangeResponse Keys)>();
        for (var back = 1; back <= RevisionsCompared; back++)
        {
            var revision = read.Header.Revision - (back * back);
            if (revision > 1)
            {
                revisions.Add((revision, await ReadAsync(data, revision)));
            }
        }

        var url = $"http://127.0.0.1:{FreePorts.Take()}";
        await using var server = await EtcdServer.StartWithAsync(
            kind, url, $"--name={name}", $"--data-dir={data}", $"--listen-client-urls={url}",
            $"--advertise-client-urls={url}", $"--listen-peer-urls=http://127.0.0.1:{FreePorts.Take()}",
            $"--initial-advertise-peer-urls={advertised}", $"--initial-cluster={name}={advertised}");
        using var client = new V3Client(url);
        var served = await client.EverythingAsync();
        Assert.Equal((served.Header.Revision, served.Count), (read.Header.Revision, read.Count));
        Assert.Equal(served.Kvs, read.Kvs);
        foreach (var (revision, keys) in revisions)
        {
            if (keys.Header is null)
            {
                await Assert.ThrowsAsync<GrpcException>(() => client.EverythingAsync(revision));
            }
            else
            {
                Assert.Equal((await client.EverythingAsync(revision)).Kvs, keys.Kvs);
            }
        }

        return read;
    }

    /// <summary>Returns a response without a header if the revision has been compacted.</summary>
    private async Task<RangeResponse> ReadAsync(string data, long revision)
    {
        var output = _directory.File("output");
        var result = await ProcessRunner.RunAsync(
            "sh", ["-c", $"exec '{Programs.NetcdUtl}' get '' --prefix --from={data} --rev={revision} -w protobuf > {output}"]);
        if (result.ExitCode != 0 && revision > 0)
        {
            Assert.Equal($"Error: revision {revision} has been compacted\n", result.Error);
            return new RangeResponse();
        }

        Assert.Equal((0, ""), (result.ExitCode, result.Error));
        return RangeResponse.Parser.ParseFrom(await File.ReadAllBytesAsync(output));
    }
}
