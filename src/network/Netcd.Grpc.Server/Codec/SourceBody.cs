using Netcd.Base;
using Netcd.Grpc.Server.Calls;
using Netcd.Grpc.Wire;
using Netcd.Http2;

namespace Netcd.Grpc.Server.Codec;

/// <summary>Sends a long response: the message's prefix, the bytes from the source, and the trailers.</summary>
internal sealed class SourceBody(IReplySource source, Method method, HandlerFault fault) : IHttp2Body
{
    private const int PrefixBytes = MessagePrefix.Bytes;

    private readonly long _length = PrefixBytes + source.Length;
    private long _sent;
    private Status _status = Status.OK;

    public HeaderBlock? Trailers => StatusBlocks.Trailers(_status);

    public int Fill(Span<byte> destination, out BodyStep step)
    {
        var count = 0;
        if (_sent < PrefixBytes)
        {
            Span<byte> prefix = stackalloc byte[PrefixBytes];
            MessagePrefix.Write(prefix, checked((int)source.Length));
            var part = prefix[(int)_sent..];
            part = part[..Math.Min(part.Length, destination.Length)];
            part.CopyTo(destination);
            count = part.Length;
        }

        var room = (int)Math.Min(destination.Length - count, _length - _sent - count);
        if (room > 0)
        {
            var filled = Pull(destination.Slice(count, room));
            if (filled < 0)
            {
                step = _status.IsOK ? BodyStep.Abort : BodyStep.End;
                return 0;
            }

            count += filled;
        }

        _sent += count;
        step = _sent == _length ? BodyStep.End : BodyStep.More;
        return count;
    }

    public void Release() => source.Release();

    // If the source fails, only its own call ends. The bytes already sent cannot be taken back.
    private int Pull(Span<byte> destination)
    {
        try
        {
            var filled = source.Fill(destination);
            Invariant.Check(filled > 0 && filled <= destination.Length);
            return filled;
        }
        catch (ReplyEndedException ended) when (_sent == 0)
        {
            _status = ended.Status;
            return -1;
        }
        catch (ReplyEndedException)
        {
            // If a message is incomplete, Go's client treats every status as an internal error and does not retry. It
            // does retry if the connection is lost.
            throw;
        }
        catch (Exception error)
        {
            fault.Report(error, method);
            return -1;
        }
    }
}
