using System.Runtime.InteropServices;
using Netcd.Grpc.Counting;

namespace Netcd.Grpc.Server.Usage;

/// <summary>The counters of a <see cref="ConnectionUsage"/> at one moment, or their growth.</summary>
[StructLayout(LayoutKind.Auto)]
public readonly record struct UsageCounts(long Requests, long Writes, long ReceivedBytes, long SentBytes)
{
    public static UsageCounts Of(ConnectionUsage usage) =>
        new(usage.Requests, usage.Writes, usage.ReceivedBytes, usage.SentBytes);

    public UsageCounts Since(in UsageCounts first) => new(
        Requests - first.Requests, Writes - first.Writes, ReceivedBytes - first.ReceivedBytes,
        SentBytes - first.SentBytes);

    public UsageCounts Plus(in UsageCounts other) => new(
        Requests + other.Requests, Writes + other.Writes, ReceivedBytes + other.ReceivedBytes,
        SentBytes + other.SentBytes);
}
