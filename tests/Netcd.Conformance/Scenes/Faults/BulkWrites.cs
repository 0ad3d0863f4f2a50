using Google.Protobuf;
using Netcd.Conformance.Cluster;
using Netcd.Proto.EtcdServer;

namespace Netcd.Conformance.Scenes.Faults;

/// <summary>Repeatedly writes large values to a few keys, so that logs and databases grow.</summary>
internal static class BulkWrites
{
    private const int Keys = 20;

    /// <summary>Writes random values as fast as several clients of one member can.</summary>
    public static async Task WriteAsync(ManagedMember member, int count, int valueBytes, int clients = 8)
    {
        var next = 0;
        await Task.WhenAll(Enumerable.Range(0, clients).Select(async _ =>
        {
            var value = NewValue(valueBytes);
            while (Interlocked.Increment(ref next) is var number && number <= count)
            {
                await PutAsync(member, number, value);
            }
        }));
    }

    /// <summary>Writes at a steady rate until it is stopped. Skips writes that fail, and returns the size of the others.</summary>
    public static async Task<long> WriteSteadilyAsync(
        ManagedMember member, int valueBytes, TimeSpan interval, CancellationToken stop)
    {
        var value = NewValue(valueBytes);
        var written = 0L;
        using var timer = new PeriodicTimer(interval);
        for (var number = 0; !stop.IsCancellationRequested; number++)
        {
            await timer.WaitForNextTickAsync(CancellationToken.None);
            try
            {
                await PutAsync(member, number, value);
                written += valueBytes;
            }
            catch (Exception problem) when (EtcdCluster.IsLost(problem))
            {
                // The disturbance may affect this member too.
            }
        }

        return written;
    }

    private static Task<PutResponse> PutAsync(ManagedMember member, int number, ByteString value) =>
        member.Client.PutAsync(
            new PutRequest { Key = ByteString.CopyFromUtf8($"bulk/{number % Keys}"), Value = value });

    // Random, because a file system may compress data.
    private static ByteString NewValue(int bytes)
    {
        var value = new byte[bytes];
        new Random(bytes).NextBytes(value);
        return UnsafeByteOperations.UnsafeWrap(value);
    }
}
