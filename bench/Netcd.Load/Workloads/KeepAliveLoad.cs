using System.Diagnostics;
using Netcd.Load.Connections;
using Netcd.Load.GrpcGo;
using Netcd.Proto.EtcdServer;

namespace Netcd.Load.Workloads;

/// <summary>Renews a lease <c>--total</c> times in one stream, with <c>--clients</c> requests in flight.</summary>
internal static class KeepAliveLoad
{
    private const int TtlSeconds = 600;

    public static async Task<LoadResult> RunAsync(LoadOptions options, UsageWindow usage)
    {
        var inFlight = options.Positive("clients", 1000);

        // An element is the time of sending until the answer arrives, and the latency afterwards.
        var times = new long[options.Positive("total", 50_000)];
        using var connection = await GoConnection.OpenAsync(new LoadDialer(options));
        var lease = await connection.CallAsync(
            "Lease/LeaseGrant", new LeaseGrantRequest { TTL = TtlSeconds }, LeaseGrantResponse.Parser);
        var request = new LeaseKeepAliveRequest { ID = lease.ID };
        usage.Begin();
        var clock = Stopwatch.StartNew();
        times[0] = Stopwatch.GetTimestamp();
        var stream = connection.OpenStream("Lease/LeaseKeepAlive", request);
        for (int answered = 0, sent = 1; answered < times.Length; answered++)
        {
            for (; sent < times.Length && sent - answered < inFlight; sent++)
            {
                times[sent] = Stopwatch.GetTimestamp();
                connection.Send(stream, request);
            }

            var answer = await stream.ReadAsync(LeaseKeepAliveResponse.Parser).WaitAsync(GoConnection.AnswerLimit);
            LoadException.ThrowUnless(answer.ID == lease.ID && answer.TTL == TtlSeconds, "the lease was not renewed");
            times[answered] = Stopwatch.GetTimestamp() - times[answered];
        }

        clock.Stop();
        usage.End();
        return LoadResult.Of(times, clock.Elapsed) with { Figures = [new("time ms", clock.Elapsed.TotalMilliseconds)] };
    }
}
