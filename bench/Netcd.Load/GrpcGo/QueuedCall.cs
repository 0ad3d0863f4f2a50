using System.Threading.Channels;
using Google.Protobuf;

namespace Netcd.Load.GrpcGo;

/// <summary>A call on a <see cref="GoConnection"/>. Its messages wait until another thread reads them.</summary>
internal sealed class QueuedCall(string method) : GoCall(method)
{
    private readonly Channel<byte[]> _messages = Channel.CreateUnbounded<byte[]>();
    private readonly List<byte> _message = [];
    private string? _error;

    /// <summary>Returns the next message. Throws if the call ends first.</summary>
    public async Task<T> ReadAsync<T>(MessageParser<T> parser)
        where T : IMessage<T> =>
        await _messages.Reader.WaitToReadAsync() && _messages.Reader.TryRead(out var message)
            ? parser.ParseFrom(message)
            : throw new LoadException($"{Method}: {_error ?? "the call ended without an answer"}");

    /// <summary>Returns the only message, after the call has ended with the status OK.</summary>
    public async Task<T> ReadSingleAsync<T>(MessageParser<T> parser)
        where T : IMessage<T>
    {
        var answer = await ReadAsync(parser);
        return await _messages.Reader.WaitToReadAsync() || _error is not null
            ? throw new LoadException($"{Method}: {_error ?? "the server sent two answers"}")
            : answer;
    }

    public override void End(string? error)
    {
        _error = error;
        _messages.Writer.TryComplete();
    }

    protected override void OnPart(ReadOnlySpan<byte> part, bool isLast)
    {
        _message.AddRange(part);
        if (isLast)
        {
            _messages.Writer.TryWrite([.. _message]);
            _message.Clear();
        }
    }
}
