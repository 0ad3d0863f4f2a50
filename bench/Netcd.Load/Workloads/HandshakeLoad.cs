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
    public static async Task<LoadResult> RunAsync(LoadOptions options, UsageWindow usage)
    {
        var dialer = new LoadDialer(options);
        var latencies = new long[options.Positive("total", 2000)];
        usage.Begin();
        var clock = Stopwatch.StartNew();
        for (var i = 0; i < latencies.Length; i++)
        {
            var began = Stopwatch.GetTimestamp();
            using var connection = await GoConnection.OpenAsync(dialer);
            latencies[i] = Stopwatch.GetTimestamp() - began;
        }

        usage.End();
        return LoadResult.Of(latencies, clock.Elapsed) with
        {
            Figures = usage.IfKnown(new LoadFigure("CPU s", usage.CpuSeconds)),
        };
    }
}
