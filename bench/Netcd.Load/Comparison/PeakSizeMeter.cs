using System.Globalization;
using Google.Protobuf;
using Netcd.Load.Connections;
using Netcd.Load.GrpcGo;
using Netcd.Proto.EtcdServer;

namespace Netcd.Load.Comparison;

/// <summary>
/// Compares the peak sizes of Go etcd and netcd under loads with compactions. The number of requests is fixed, also
/// that of the writes which overlap a compaction, so a faster program gains nothing.
/// </summary>
internal sealed class PeakSizeMeter(LoadOptions options)
{
    private const double RatioMax = 1.1;

    // This fraction of a round's writes runs while the previous round is compacted.
    private const int OverlapShare = 10;

    private readonly string _root = Directory.CreateTempSubdirectory("netcd-peak-size-").FullName;

    /// <summary>Returns whether netcd's database met the goal under every load.</summary>
    public async Task<bool> RunAsync()
    {
        AppDomain.CurrentDomain.ProcessExit += (_, _) => ServerUnderLoad.DeleteAfterAll(_root, isExiting: true);
        Print($"| load | database: etcd, MB | netcd | ratio | directory: etcd, MB | netcd | ratio |");
        Print($"| --- | --- | --- | --- | --- | --- | --- |");
        var isMet = true;
        foreach (var shape in SizeShape.All)
        {
            if (options.Only.Length == 0 || options.Only.Any(shape.Title.Contains))
            {
                var go = await MeasureAsync(options.Required("go"), shape);
                var ours = await MeasureAsync(options.Required("netcd"), shape);
                var (database, directory) = (Cells(go.Database, ours.Database), Cells(go.Directory, ours.Directory));
                Print($"| {shape.Title} | {database} | {directory} |");
                isMet &= ours.Database <= RatioMax * go.Database;
            }
        }

        Print($"The goal for the database, {RatioMax} times etcd's size, is {(isMet ? "met" : "missed")}.");
        return isMet;
    }

    private static void Print(FormattableString line) =>
        Console.Out.WriteLine(line.ToString(CultureInfo.InvariantCulture));

    private static string Cells(long go, long ours) =>
        string.Create(CultureInfo.InvariantCulture, $"{go / 1e6:f1} | {ours / 1e6:f1} | {(double)ours / go:f2}");

    // The log reserves its segments in advance, so lengths count, whether or not they are written yet.
    private static long BytesOf(string directory) => Directory.GetFiles(directory, "*", SearchOption.AllDirectories)
        .Sum(static path => new FileInfo(path) is { Exists: true } file ? file.Length : 0);

    private static async Task WriteAsync(GoConnection connection, IEnumerable<IMessage> requests)
    {
        foreach (var request in requests)
        {
            Task call = request switch
            {
                LeaseGrantRequest => connection.CallAsync("Lease/LeaseGrant", request, LeaseGrantResponse.Parser),
                LeaseRevokeRequest => connection.CallAsync("Lease/LeaseRevoke", request, LeaseRevokeResponse.Parser),
                _ => connection.CallAsync("KV/Txn", request, TxnResponse.Parser),
            };
            await call;
        }
    }

    private static Task<StatusResponse> StatusAsync(GoConnection connection) =>
        connection.CallAsync("Maintenance/Status", new StatusRequest(), StatusResponse.Parser);

    private async Task<(long Database, long Directory)> MeasureAsync(string program, SizeShape shape)
    {
        var data = Path.Combine(_root, "data");
        try
        {
            using var server = await ServersUnderLoad.StartAsync(program, data, null, count: 1);
            var dialer = new LoadDialer(options.With($"--endpoint={server.Endpoints}"));
            using var connection = await GoConnection.OpenAsync(dialer);
            var (random, directoryBytes) = (new Random(1), 0L);
            Task compaction = Task.CompletedTask;
            for (var round = 0; round <= options.Positive("rounds", 4); round++)
            {
                var requests = shape.Round(round, random).ToList();
                await Task.WhenAll(compaction, WriteAsync(connection, requests.Take(requests.Count / OverlapShare)));
                await WriteAsync(connection, requests.Skip(requests.Count / OverlapShare));
                directoryBytes = Math.Max(directoryBytes, BytesOf(data));
                var revision = (await StatusAsync(connection)).Header.Revision;
                compaction = connection.CallAsync(
                    "KV/Compact",
                    new CompactionRequest { Revision = revision, Physical = true },
                    CompactionResponse.Parser);
            }

            // The database never shrinks by itself, so its last size is its peak.
            await compaction;
            return ((await StatusAsync(connection)).DbSize, Math.Max(directoryBytes, BytesOf(data)));
        }
        finally
        {
            Directory.Delete(data, recursive: true);
        }
    }
}
