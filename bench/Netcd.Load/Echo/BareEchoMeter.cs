using System.Diagnostics;
using Netcd.Load.Comparison;
using Netcd.Load.Connections;
using Netcd.Load.Workloads;

namespace Netcd.Load.Echo;

/// <summary>
/// Measures a <see cref="BareEchoServer"/> in its own process. Its CPU time is what the kernel and OpenSSL cost any
/// server that exchanges the same bytes.
/// </summary>
internal sealed class BareEchoMeter(LoadOptions options)
{
    private readonly int _rounds = options.Positive("rounds", 3);

    public async Task RunAsync()
    {
        var root = Directory.CreateTempSubdirectory("netcd-echo-").FullName;
        try
        {
            var certificates = new BenchCertificates(root);
            var results = new List<(string Name, (double Cpu, LoadResult Load) Round)>();
            foreach (var kind in Enumerable.Repeat(Kinds(), _rounds).SelectMany(round => round))
            {
                var file = $"{root}/{results.Count}";
                results.Add((kind.Name, await MeasureAsync(kind, kind.HasTls ? certificates : null, file)));
            }

            Console.Out.WriteLine("| bare server, 1 client | p50 ms | CPU µs per exchange | best | worst |");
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

    private static async Task<LoadResult> ExchangeAsync(LoadDialer dialer, Stream? shared, EchoKind kind, int count)
    {
        var (request, answer) = (new byte[kind.RequestBytes], new byte[kind.AnswerBytes]);
        var interval = kind.Rate == 0 ? TimeSpan.Zero : TimeSpan.FromSeconds(1) / kind.Rate;
        var latencies = new long[count];
        var clock = Stopwatch.StartNew();
        for (var i = 0; i < count; i++)
        {
            if ((interval * i) - clock.Elapsed is { Ticks: > 0 } wait)
            {
                LoadSystemCalls.Sleep(wait);
            }

            Random.Shared.NextBytes(request);
            var began = Stopwatch.GetTimestamp();
            await using var own = shared is null ? await dialer.ConnectAsync() : null;
            var stream = shared ?? own!; // One of them is set.
            await stream.WriteAsync(request);
            await stream.ReadExactlyAsync(answer);
            latencies[i] = Stopwatch.GetTimestamp() - began;
            LoadException.ThrowUnless(answer.AsSpan().StartsWith(request), "the answer does not repeat the request");
        }

        return LoadResult.Of(latencies, clock.Elapsed);
    }

    private static async Task<(double Cpu, LoadResult Load)> MeasureAsync(
        EchoKind kind, BenchCertificates? tls, string file)
    {
        // The client's certificate is valid for a server too.
        string[] both = [$"--endpoint={ServerUnderLoad.NewUrl(tls)}", .. tls?.ClientOptions ?? []];
        string[] arguments =
        [
            typeof(BareEchoMeter).Assembly.Location, "echo-server", .. both, $"--request-bytes={kind.RequestBytes}",
            $"--answer-bytes={kind.AnswerBytes}", .. kind.Syncs ? [$"--sync-file={file}"] : Array.Empty<string>(),
        ];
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
            var dialer = new LoadDialer(new LoadOptions(both));
            await using var shared = kind.Reconnects ? null : await dialer.ConnectAsync();
            await ExchangeAsync(dialer, shared, kind, (kind.Total / 20) + 1);
            var before = LoadSystemCalls.CpuSeconds(server.Id);
            var result = await ExchangeAsync(dialer, shared, kind, kind.Total);
            return ((LoadSystemCalls.CpuSeconds(server.Id) - before) * 1e6 / kind.Total, result);
        }
        finally
        {
            server.Kill();
            await server.WaitForExitAsync();
        }
    }

    private EchoKind[] Kinds() => Array.ConvertAll(EchoKind.All(), kind => kind with
    {
        Total = options.Has("total") ? Math.Min(kind.Total, options.Positive("total", 1)) : kind.Total,
        Rate = options.Has("rate") ? options.Positive("rate", 1) : kind.Rate,
    });
}
