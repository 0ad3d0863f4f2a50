using System.Diagnostics;
using Netcd.Load.Connections;
using Netcd.Load.GrpcGo;

namespace Netcd.Load.Workloads;

/// <summary>
/// Opens and closes <c>--total</c> connections, one after the other. Each makes a full handshake and waits for the
/// server's first HTTP/2 frame.
/// </summary>
internal static class HandshakeLoad
{
    public static Task<LoadResult> RunAsync(LoadOptions options, UsageWindow usage)
    {
        var dialer = new LoadDialer(options);
        return RepeatAsync(options, usage, async () => (await GoConnection.OpenAsync(dialer)).Dispose());
    }

    /// <summary>
    /// Does the same with <c>--etcdctl</c>, which also reads a key. Go's TLS client offers other key exchanges than
    /// OpenSSL does, and it is what API servers and probes use.
    /// </summary>
    public static Task<LoadResult> RunEtcdctlAsync(LoadOptions options, UsageWindow usage)
    {
        string[] arguments =
        [
            $"--endpoints={options.Required("endpoint")}", $"--cacert={options.Required("cacert")}",
            $"--cert={options.Required("cert")}", $"--key={options.Required("cert-key")}", "get", "no such key",
        ];
        return RepeatAsync(options, usage, async () =>
        {
            using var etcdctl = Process.Start(options.Required("etcdctl"), arguments);
            await etcdctl.WaitForExitAsync();
            LoadException.ThrowUnless(etcdctl.ExitCode == 0, "etcdctl failed");
        });
    }

    private static async Task<LoadResult> RepeatAsync(LoadOptions options, UsageWindow usage, Func<Task> connect)
    {
        var latencies = new long[options.Positive("total", 2000)];
        usage.Begin();
        var clock = Stopwatch.StartNew();
        for (var i = 0; i < latencies.Length; i++)
        {
            var began = Stopwatch.GetTimestamp();
            await connect();
            latencies[i] = Stopwatch.GetTimestamp() - began;
        }

        usage.End();
        return LoadResult.Of(latencies, clock.Elapsed) with
        {
            Figures = usage.IfKnown(new LoadFigure("CPU s", usage.CpuSeconds)),
        };
    }
}
