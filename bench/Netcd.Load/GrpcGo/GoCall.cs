using System.Buffers.Binary;
using System.Threading.Channels;
using Google.Protobuf;
using Netcd.Http2.Frames;

namespace Netcd.Load.GrpcGo;

/// <summary>A call on a <see cref="GoConnection"/>. It joins received frames into messages.</summary>
internal sealed class GoCall(int streamId, string method)
{
    public const int PrefixBytes = 5;

    private readonly Channel<byte[]> _messages = Channel.CreateUnbounded<byte[]>();
    private readonly byte[] _prefix = new byte[PrefixBytes];
    private byte[]? _message;
    private int _filledBytes;
    private string? _error;

    // This is negative after the server got credit in advance for a large message.
    private int _unreturnedBytes;

    public int StreamId => streamId;

    /// <summary>The bytes that the server has granted in addition to the initial window, minus those sent.</summary>
    public long CreditBytes { get; set; }

    /// <summary>Returns the next message. Throws if the call ends first.</summary>
    public async Task<T> ReadAsync<T>(MessageParser<T> parser)
        where T : IMessage<T> =>
        await _messages.Reader.WaitToReadAsync() && _messages.Reader.TryRead(out var message)
            ? parser.ParseFrom(message)
            : throw new LoadException($"{method}: {_error ?? "the call ended without an answer"}");

    /// <summary>Returns the only message, after the call has ended with the status OK.</summary>
    public async Task<T> ReadSingleAsync<T>(MessageParser<T> parser)
        where T : IMessage<T>
    {
        var answer = await ReadAsync(parser);
        return await _messages.Reader.WaitToReadAsync() || _error is not null
            ? throw new LoadException($"{method}: {_error ?? "the server sent two answers"}")
            : answer;
    }

    /// <summary>
    /// Takes the payload of a DATA frame. Like grpc-go, it returns credit for each quarter of the window, and grants a
    /// message that exceeds the window at once.
    /// </summary>
    public void OnData(ReadOnlySpan<byte> data, int windowBytes, FrameWriter output)
    {
        while (!data.IsEmpty)
        {
            var target = _message ?? _prefix;
            var count = Math.Min(data.Length, target.Length - _filledBytes);
            data[..count].CopyTo(target.AsSpan(_filledBytes));
            data = data[count..];
            _filledBytes += count;
            _unreturnedBytes += count;
            if (_message is null && _filledBytes == PrefixBytes)
            {
                (_message, _filledBytes) = (new byte[BinaryPrimitives.ReadInt32BigEndian(_prefix.AsSpan(1))], 0);
                if (_message.Length > windowBytes - _unreturnedBytes)
                {
                    Grant(_message.Length, output);
                }
            }

            if (_filledBytes == _message?.Length)
            {
                _messages.Writer.TryWrite(_message);
                (_message, _filledBytes) = (null, 0);
            }
        }

        if (_unreturnedBytes >= windowBytes / 4)
        {
            Grant(_unreturnedBytes, output);
        }
    }

    /// <summary>Ends the call. The error is null if the call succeeded.</summary>
    public void End(string? error)
    {
        _error = error;
        _messages.Writer.TryComplete();
    }

    private void Grant(int bytes, FrameWriter output)
    {
        output.WriteWindowUpdate(streamId, bytes);
        _unreturnedBytes -= bytes;
    }
}
