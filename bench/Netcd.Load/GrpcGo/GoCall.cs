using System.Buffers.Binary;
using Netcd.Http2.Frames;

namespace Netcd.Load.GrpcGo;

/// <summary>A call of a <see cref="GoProtocol"/>. It finds the messages in received frames.</summary>
internal abstract class GoCall(string method)
{
    public const int PrefixBytes = 5;

    private readonly byte[] _prefix = new byte[PrefixBytes];
    private bool _isInMessage;
    private int _missingBytes = PrefixBytes;

    // This is negative after the server got credit in advance for a large message.
    private int _unreturnedBytes;

    public string Method => method;

    public int StreamId { get; set; }

    /// <summary>The bytes that the server has granted in addition to the initial window, minus those sent.</summary>
    public long CreditBytes { get; set; }

    /// <summary>
    /// Takes the payload of a DATA frame. Like grpc-go, it returns credit for each quarter of the window, and grants a
    /// message that exceeds the window at once.
    /// </summary>
    public void OnData(ReadOnlySpan<byte> data, int windowBytes, FrameWriter output)
    {
        while (!data.IsEmpty)
        {
            var count = Math.Min(data.Length, _missingBytes);
            var part = data[..count];
            data = data[count..];
            _missingBytes -= count;
            _unreturnedBytes += count;
            if (_isInMessage)
            {
                OnPart(part, isLast: _missingBytes == 0);
            }
            else
            {
                part.CopyTo(_prefix.AsSpan(PrefixBytes - _missingBytes - count));
                BeginIfComplete(windowBytes, output);
            }

            (_isInMessage, _missingBytes) = _missingBytes == 0 ? (false, PrefixBytes) : (_isInMessage, _missingBytes);
        }

        if (_unreturnedBytes >= windowBytes / 4)
        {
            Grant(_unreturnedBytes, output);
        }
    }

    /// <summary>Ends the call. The error is null if the call succeeded.</summary>
    public abstract void End(string? error);

    /// <summary>Takes the next bytes of a message.</summary>
    protected abstract void OnPart(ReadOnlySpan<byte> part, bool isLast);

    private void BeginIfComplete(int windowBytes, FrameWriter output)
    {
        if (_missingBytes > 0)
        {
            return;
        }

        (_isInMessage, _missingBytes) = (true, BinaryPrimitives.ReadInt32BigEndian(_prefix.AsSpan(1)));
        if (_missingBytes > windowBytes - _unreturnedBytes)
        {
            Grant(_missingBytes, output);
        }
        else if (_missingBytes == 0)
        {
            OnPart([], isLast: true);
        }
    }

    private void Grant(int bytes, FrameWriter output)
    {
        output.WriteWindowUpdate(StreamId, bytes);
        _unreturnedBytes -= bytes;
    }
}
