using System.Buffers;
using System.IO.Pipelines;
using System.Text;

namespace Netcd.Simulation.Network;

/// <summary>The first line and the headers of a request or a response in HTTP/1.1.</summary>
internal sealed record HttpHead(string[] Words, IEnumerable<(string Name, string Value)> Headers)
{
    /// <exception cref="IOException">The connection has ended.</exception>
    public static async Task<HttpHead> ReadAsync(PipeReader input, CancellationToken cancellation)
    {
        while (true)
        {
            var read = await input.ReadAsync(cancellation);
            var reader = new SequenceReader<byte>(read.Buffer);
            if (reader.TryReadTo(out ReadOnlySequence<byte> head, "\r\n\r\n"u8))
            {
                var lines = Encoding.ASCII.GetString(head).Split("\r\n");
                input.AdvanceTo(reader.Position);
                return new HttpHead(
                    lines[0].Split(' '), lines.Skip(1).Select(static line => line.Split(':', 2)).Select(static pair => (pair[0], pair[1].Trim())));
            }

            if (read.IsCompleted)
            {
                throw new EndOfStreamException();
            }

            input.AdvanceTo(read.Buffer.Start, read.Buffer.End);
        }
    }

    public byte[] ToBytes() => Encoding.ASCII.GetBytes(
        $"{string.Join(' ', Words)}\r\n{string.Concat(Headers.Select(static header => $"{header.Name}: {header.Value}\r\n"))}\r\n");
}
