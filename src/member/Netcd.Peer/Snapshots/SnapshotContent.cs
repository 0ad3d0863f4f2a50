using System.Buffers;
using System.Net;
using System.Net.Http.Headers;
using Netcd.Peer.Streams;
using Netcd.Server.Loops.Peers;

namespace Netcd.Peer.Snapshots;

/// <summary>
/// The body of a snapshot request: the length of the message, the message, then the database, which is read in pieces
/// while it is sent.
/// </summary>
internal sealed class SnapshotContent : HttpContent
{
    private readonly OutgoingSnapshot _snapshot;
    private readonly StalledTransferMonitor _watch;
    private readonly TimeProvider _time;

    public SnapshotContent(OutgoingSnapshot snapshot, StalledTransferMonitor watch, TimeProvider time)
    {
        _snapshot = snapshot;
        _watch = watch;
        _time = time;
        Headers.ContentType = new MediaTypeHeaderValue("application/octet-stream");
    }

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override async Task SerializeToStreamAsync(
        Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        var head = new ArrayBufferWriter<byte>();
        MessageFrame.Write(head, [], _snapshot.Message);
        await stream.WriteAsync(head.WrittenMemory, cancellationToken);
        await ImageWriter.WriteAsync(_snapshot.Database, stream, _watch, _time, cancellationToken);
        _watch.OnProgress(PeerLimits.SnapshotAnswerTimeout);
    }

    protected override bool TryComputeLength(out long length)
    {
        length = 0;
        return false;
    }
}
