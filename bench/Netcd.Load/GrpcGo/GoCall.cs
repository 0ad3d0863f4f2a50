using System.Buffers;
using System.Buffers.Binary;
using Netcd.Http2.Frames;

namespace Netcd.Load.GrpcGo;

/// <summary>A call of a <see cref="GoProtocol"/>. It joins received frames into messages.</summary>
internal abstract class GoCall(string method)
{
    public const int PrefixBytes = 5;

    private readonly byte[] _prefix = new byte[PrefixBytes];
    private byte[]? _message;
    private int _wantedBytes = PrefixBytes;
    private int _filledBytes;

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
            var count = Math.Min(data.Length, _wantedBytes - _filledBytes);
            data[..count].CopyTo((_message ?? _prefix).AsSpan(_filledBytes));
            data = data[count..];
            _filledBytes += count;
            _unreturnedBytes += count;
            if (_message is null && _filledBytes == PrefixBytes)
            {
                (_wantedBytes, _filledBytes) = (BinaryPrimitives.ReadInt32BigEndian(_prefix.AsSpan(1)), 0);
                _message = ArrayPool<byte>.Shared.Rent(_wantedBytes);
                if (_wantedBytes > windowBytes - _unreturnedBytes)
                {
                    Grant(_wantedBytes, output);
                }
            }

            if (_message is not null && _filledBytes == _wantedBytes)
            {
                OnMessage(_message.AsSpan(0, _wantedBytes));
                ArrayPool<byte>.Shared.Return(_message);
                (_message, _wantedBytes, _filledBytes) = (null, PrefixBytes, 0);
            }
        }

        if (_unreturnedBytes >= windowBytes / 4)
        {
            Grant(_unreturnedBytes, output);
        }
    }

    /// <summary>Ends the call. The error is null if the call succeeded.</summary>
    public abstract void End(string? error);

    protected abstract void OnMessage(ReadOnlySpan<byte> message);

    private void Grant(int bytes, FrameWriter output)
    {
        output.WriteWindowUpdate(StreamId, bytes);
        _unreturnedBytes -= bytes;
    }
}
