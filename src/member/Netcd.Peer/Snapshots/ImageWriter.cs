using Netcd.Base;
using Netcd.Base.Buffers;
using Netcd.Store.Storage;

namespace Netcd.Peer.Snapshots;

/// <summary>Sends a database image, and holds back its end until it has turned out to be sound.</summary>
internal static class ImageWriter
{
    /// <exception cref="CorruptionException">The image is damaged, so the receiver has not got all of it.</exception>
    public static async Task WriteAsync(
        DatabaseImage image, Stream stream, StalledTransferMonitor watch, TimeProvider time, CancellationToken stop)
    {
        // etcd closes a connection that is silent for five seconds, so one byte follows each step of the check. A
        // walk through a scattered file reads up to three times its size.
        var steps = 4 * (1 + (image.LengthBytes / DatabaseImage.ImageCheckStepBytes));
        var held = new byte[Math.Min(image.LengthBytes, steps)];
        var end = image.LengthBytes - held.Length;
        var piece = Pool.Rent<byte>(PeerLimits.SnapshotPieceBytes);
        try
        {
            for (var offset = 0L; offset < end;)
            {
                var count = (int)Math.Min(PeerLimits.SnapshotPieceBytes, end - offset);
                offset += image.Read(offset, piece.AsSpan(0, count));
                await SendAsync(piece.AsMemory(0, count));
            }
        }
        finally
        {
            Pool.Return(piece);
        }

        image.Read(end, held);
        var sent = 0;
        while (image.ContinueCheck())
        {
            var count = sent < held.Length - 1 ? 1 : 0;
            await SendAsync(held.AsMemory(sent, count));
            await stream.FlushAsync(stop);
            sent += count;
        }

        await SendAsync(held.AsMemory(sent));

        async ValueTask SendAsync(ReadOnlyMemory<byte> bytes)
        {
            await (bytes.IsEmpty ? default : stream.WriteAsync(bytes, stop));
            watch.OnProgress(PeerLimits.SnapshotStallTimeout);

            // Even without a rest, leave this thread: it may be the one that reads the other members' streams.
            await Task.Delay(image.Pace.After(bytes.Length), time, stop)
                .ConfigureAwait(ConfigureAwaitOptions.ForceYielding | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }
}
