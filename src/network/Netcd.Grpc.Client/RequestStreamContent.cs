using System.Net;
using System.Threading.Channels;

namespace Netcd.Grpc.Client;

/// <summary>The request side of a streaming call. The caller queues messages, which are sent in order.</summary>
internal sealed class RequestStreamContent : HttpContent
{
    // Maximum number of queued messages. A caller that writes faster than the server reads waits.
    private const int QueuedMessagesMax = 64;

    private readonly Channel<byte[]> _frames = Channel.CreateBounded<byte[]>(QueuedMessagesMax);

    private int _starts;

    public ValueTask WriteAsync(byte[] frame, CancellationToken cancellationToken) =>
        _frames.Writer.WriteAsync(frame, cancellationToken);

    public void Complete() => _frames.Writer.TryComplete();

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override async Task SerializeToStreamAsync(
        Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        // If a server refuses a stream, the framework sends the request again. The messages already taken from the
        // queue would be missing then, so the call must fail instead. Its owner opens another one.
        if (Interlocked.Exchange(ref _starts, 1) != 0)
        {
            throw new IOException("the server refused the stream");
        }

        // Send the headers at once, because the server may answer before the first message.
        await stream.FlushAsync(cancellationToken).ConfigureAwait(false);
        await foreach (var frame in _frames.Reader.ReadAllAsync(cancellationToken).ConfigureAwait(false))
        {
            await stream.WriteAsync(frame, cancellationToken).ConfigureAwait(false);
            await stream.FlushAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    protected override bool TryComputeLength(out long length)
    {
        length = 0;
        return false;
    }
}
