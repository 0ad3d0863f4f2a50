using System.Diagnostics;
using Netcd.Load.Comparison;
using Netcd.Load.Connections;
using Netcd.Load.Workloads;

namespace Netcd.Load.Echo;

/// <summary>
/// Measures a <see cref="BareEchoServer"/> in its own process. Its CPU time is a lower bound for a server that answers
/// one client with .NET's sockets and TLS. <c>--rate</c> adds pauses, after which each request finds colder caches.
/// </summary>
internal sealed class BareEchoMeter(LoadOptions options)
{
    private const int WarmUpRequests = 200;

    private readonly int _total = options.Positive("total", 5000);
    private readonly int _rounds = options.Positive("rounds", 3);
    private readonly TimeSpan _interval =
        options.Has("rate") ? TimeSpan.FromSeconds(1) / options.Positive("rate", 1) : TimeSpan.Zero;

    public async Task RunAsync()
    {
        var root = Directory.CreateTempSubdirectory("netcd-echo-").FullName;
        try
        {
            var certificates = new BenchCertificates(root);
            (string Name, BenchCertificates? Tls, bool Syncs)[] kinds =
            [
                ("plain", null, false), ("TLS", certificates, false),
                ("plain, write and fdatasync", null, true), ("TLS, write and fdatasync", certificates, true),
            ];
            var results = new List<(string Name, (double Cpu, LoadResult Load) Round)>();
            foreach (var (name, tls, syncs) in Enumerable.Repeat(kinds, _rounds).SelectMany(round => round))
            {
                results.Add((name, await MeasureAsync(tls, syncs ? [$"--sync-file={root}/{results.Count}"] : [])));
            }

            Console.Out.WriteLine("| echo of 300 B, 1 client | p50 ms | CPU µs per request | best | worst |");
            Console.Out.WriteLine("|---|---|---|---|---|");
            foreach (var kind in results.GroupBy(result => result.Name, result => result.Round))
            {
                var rounds = kind.OrderBy(round => round.Cpu).ToList();
                var (cpu, load) = rounds[_rounds / 2];
                Console.Out.WriteLine(
                    $"| {kind.Key} | {load.Percentile(0.5):f3} | **{cpu:f1}** | {rounds[0].Cpu:f1} | "
                    + $"{rounds[^1].Cpu:f1} |");
            }
        }
        finally
        {
            Directory.Delete(root, recursive: true);
        }
    }

    private static async Task<LoadResult> ExchangeAsync(Stream stream, int count, TimeSpan interval)
    {
        var (message, answer) = (new byte[BareEchoServer.MessageBytes], new byte[BareEchoServer.MessageBytes]);
        var latencies = new long[count];
        var clock = Stopwatch.StartNew();
        for (var i = 0; i < count; i++)
        {
            if ((interval * i) - clock.Elapsed is { Ticks: > 0 } wait)
            {
                LoadSystemCalls.Sleep(wait);
            }

            Random.Shared.NextBytes(message);
            var began = Stopwatch.GetTimestamp();
            await stream.WriteAsync(message);
            await stream.ReadExactlyAsync(answer);
            latencies[i] = Stopwatch.GetTimestamp() - began;
            LoadException.ThrowUnless(answer.AsSpan().SequenceEqual(message), "the echo differs from the message");
        }

        return LoadResult.Of(latencies, clock.Elapsed);
    }

    private async Task<(double Cpu, LoadResult Load)> MeasureAsync(BenchCertificates? tls, string[] serverOptions)
    {
        // The client's certificate is valid for a server too.
        string[] shared = [$"--endpoint={ServerUnderLoad.NewUrl(tls)}", .. tls?.ClientOptions ?? []];
        string[] arguments = [typeof(BareEchoMeter).Assembly.Location, "echo-server", .. shared, .. serverOptions];
        var start = new ProcessStartInfo("dotnet", arguments)
        {
            UseShellExecute = false, RedirectStandardOutput = true,
        };

        // Otherwise the runtime would recompile hot methods during the measurement.
        start.Environment["DOTNET_TieredCompilation"] = "0";
        using var server = Process.Start(start) ?? throw new LoadException("cannot start the echo server");
        try
        {
            LoadException.ThrowUnless(await server.StandardOutput.ReadLineAsync() is not null, "the echo server ended");
            await using var stream = await new LoadDialer(new LoadOptions(shared)).ConnectAsync();
            await ExchangeAsync(stream, WarmUpRequests, TimeSpan.Zero);
            var before = LoadSystemCalls.CpuSeconds(server.Id);
            var result = await ExchangeAsync(stream, _total, _interval);
            return ((LoadSystemCalls.CpuSeconds(server.Id) - before) * 1e6 / _total, result);
        }
        finally
        {
            server.Kill();
            await server.WaitForExitAsync();
        }
    }
}
