using System.Net.WebSockets;
using Netcd.Base.Buffers;

namespace Netcd.Web.Gateway.Sockets;

/// <summary>
/// Sends each line of the gateway's response as a text message, without the line break. Supports one writer.
/// </summary>
internal sealed class FrameStream(WebSocket socket) : AsyncStream
{
    private readonly PooledBuffer _line = new();

    public override bool CanRead => false;

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (buffer.Span.IndexOf((byte)'\n') is >= 0 and var end)
        {
            var part = buffer[..end];
            buffer = buffer[(end + 1)..];
            if (_line.Length == 0)
            {
                await SendAsync(part, cancellationToken);
            }
            else
            {
                Append(part.Span);
                await EndLineAsync(cancellationToken);
            }
        }

        Append(buffer.Span);
    }

    /// <summary>Sends the text after the last line break.</summary>
    public ValueTask EndLineAsync(CancellationToken cancellation)
    {
        var line = _line.Memory;
        return line.IsEmpty ? ValueTask.CompletedTask : SendAsync();

        async ValueTask SendAsync()
        {
            await this.SendAsync(line, cancellation);
            _line.Drop(_line.Length);
        }
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush()
    {
        // A line is sent when it ends, so there is nothing to flush.
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _line.Dispose();
        }

        base.Dispose(disposing);
    }

    private void Append(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(_line.GetMemory(bytes.Length).Span);
        _line.Advance(bytes.Length);
    }

    // Empty lines are not sent.
    private ValueTask SendAsync(ReadOnlyMemory<byte> line, CancellationToken cancellation) => line.IsEmpty
        ? ValueTask.CompletedTask
        : socket.SendAsync(line, WebSocketMessageType.Text, endOfMessage: true, cancellation);
}
