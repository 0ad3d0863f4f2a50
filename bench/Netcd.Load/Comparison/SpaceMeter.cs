using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Google.Protobuf;
using Netcd.Load.Connections;
using Netcd.Load.GrpcGo;
using Netcd.Load.Workloads;
using Netcd.Proto.EtcdServer;

namespace Netcd.Load.Comparison;

/// <summary>
/// Lets three members with <c>--auto-defrag</c> grow and shrink in rounds, while small puts go to all of them at a
/// steady rate. Nothing here asks for a defragmentation.
/// </summary>
internal sealed class SpaceMeter(LoadOptions options)
{
    private const int Members = 3;
    private const int SmallKeys = 1000;
    private const int LargeValueBytes = 16 * 1024;
    private const double PutMillisecondsMax = 100;

    // The defaults of the rule, except that rounds come sooner than once an hour.
    private static readonly string[] Rule = ["--auto-defrag", "--auto-defrag-interval=20s"];
    private static readonly TimeSpan ShrinkLimit = TimeSpan.FromMinutes(1);

    private readonly long _growth = (long)options.Positive("megabytes", 150) << 20;
    private readonly long _growthPerSecond = (long)options.Positive("growth", 3) << 20;
    private readonly ConcurrentQueue<double> _latencies = new();
    private readonly ByteString _small = ByteString.CopyFrom(new byte[options.ValueBytes]);
    private readonly ByteString _large = ByteString.CopyFrom(new byte[LargeValueBytes]);
    private readonly string _root = Directory.CreateTempSubdirectory("netcd-space-").FullName;
    private double _longest;

    /// <summary>Returns whether all puts were in time. Throws if one fails, or a file does not shrink.</summary>
    public async Task<bool> RunAsync()
    {
        AppDomain.CurrentDomain.ProcessExit += (_, _) => ServerUnderLoad.DeleteAfterAll(_root, isExiting: true);
        using var servers = await ServersUnderLoad.StartAsync(options.Required("netcd"), _root, null, Members, Rule);
        var connections = await Task.WhenAll(servers.Endpoints.Split(',').Select(
            endpoint => GoConnection.OpenAsync(new LoadDialer(options.With($"--endpoint={endpoint}")))));
        var dialer = new LoadDialer(options.With($"--endpoint={servers.Endpoints}"));
        using var control = await GoConnection.OpenAsync(dialer);
        await GrowAsync(control, "kept/", _growth / 3);
        _latencies.Clear();

        var rounds = RunRoundsAsync(control, servers);
        var rate = options.Positive("put-rate", 1000);
        await OpenLoop.RunAsync(Enumerable.Range(0, int.MaxValue).TakeWhile(_ => !rounds.IsCompleted).Select(number =>
            (TimeSpan.FromSeconds(number) / rate, new Func<Task>(() =>
                PutAsync(connections[number % Members], $"steady/{number % SmallKeys}", _small)))));
        await rounds;
        Print($"Puts since the last round: {TakeLatencies()}.");
        Array.ForEach(connections, static connection => connection.Dispose());
        Print($"The longest put took {_longest:f0} ms; the limit is {PutMillisecondsMax} ms.");
        return _longest <= PutMillisecondsMax;
    }

    private static void Print(FormattableString line) =>
        Console.Out.WriteLine(line.ToString(CultureInfo.InvariantCulture));

    private static string Megabytes(long[] files) => string.Join(", ", files.Select(static bytes => bytes / 1_000_000));

    private long[] Files() =>
        [.. Enumerable.Range(1, Members).Select(number => new FileInfo($"{_root}/m{number}/member/snap/db").Length)];

    private async Task RunRoundsAsync(GoConnection control, ServersUnderLoad servers)
    {
        Print($"| second | largest files, MB | then, MB | after, s | puts while growing | while shrinking |");
        Print($"|---|---|---|---|---|---|");
        var clock = Stopwatch.StartNew();
        while (clock.Elapsed.TotalSeconds < options.Positive("seconds", 600))
        {
            await GrowAsync(control, "grown/", _growth);
            var (largest, growing, began) = (Files(), TakeLatencies(), clock.Elapsed);
            var deletion = new DeleteRangeRequest
            {
                Key = ByteString.CopyFromUtf8("grown/"), RangeEnd = ByteString.CopyFromUtf8("grown0"),
            };
            var deleted = await control.CallAsync("KV/DeleteRange", deletion, DeleteRangeResponse.Parser);
            await control.CallAsync(
                "KV/Compact", new CompactionRequest { Revision = deleted.Header.Revision }, CompactionResponse.Parser);
            while (Files().Zip(largest).Any(static file => file.First > file.Second * 2 / 3))
            {
                LoadException.ThrowUnless(clock.Elapsed - began < ShrinkLimit, "a file has not shrunk");
                await Task.Delay(TimeSpan.FromMilliseconds(100));
            }

            // The members go on freeing their old files during the next round.
            var (smallest, took) = (Megabytes(Files()), (clock.Elapsed - began).TotalSeconds);
            await Task.Delay(TimeSpan.FromSeconds(3));
            var (now, shrinking) = (clock.Elapsed.TotalSeconds, TakeLatencies());
            Print($"| {now:f0} | {Megabytes(largest)} | {smallest} | {took:f1} | {growing} | {shrinking} |");
        }

        await WaitForSpaceAsync(servers);
    }

    private async Task WaitForSpaceAsync(ServersUnderLoad servers)
    {
        var (clock, limit) = (Stopwatch.StartNew(), ShrinkLimit + TimeSpan.FromSeconds(_growth >> 20));
        while (servers.HoldReplacedFiles)
        {
            LoadException.ThrowUnless(clock.Elapsed < limit, "an old file has not been freed");
            await Task.Delay(TimeSpan.FromSeconds(1));
        }

        Print($"The disk had the space of the last old files back after {clock.Elapsed.TotalSeconds:f0} s more.");
        await Task.Delay(TimeSpan.FromSeconds(3));
    }

    private Task GrowAsync(GoConnection connection, string prefix, long bytes) => OpenLoop.RunAsync(
        Enumerable.Range(0, (int)(bytes / LargeValueBytes)).Select(number =>
            (TimeSpan.FromSeconds((double)number * LargeValueBytes / _growthPerSecond),
                new Func<Task>(() => PutAsync(connection, $"{prefix}{number:d8}", _large)))));

    private async Task PutAsync(GoConnection connection, string key, ByteString value)
    {
        var began = Stopwatch.GetTimestamp();
        await connection.CallAsync(
            "KV/Put", new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = value }, PutResponse.Parser);
        _latencies.Enqueue(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
    }

    private string TakeLatencies()
    {
        List<double> taken = [];
        while (_latencies.TryDequeue(out var latency))
        {
            taken.Add(latency);
        }

        taken.Sort();
        _longest = Math.Max(_longest, taken[^1]);
        return string.Create(
            CultureInfo.InvariantCulture, $"p99 {taken[taken.Count * 99 / 100]:f1} ms, longest {taken[^1]:f0} ms");
    }
}
