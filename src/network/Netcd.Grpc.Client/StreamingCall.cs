using System.Runtime.CompilerServices;
using Google.Protobuf;

namespace Netcd.Grpc.Client;

/// <summary>An open streaming call. One thread may write while another reads. Disposing cancels the call.</summary>
public sealed class StreamingCall<TResponse> : IDisposable
    where TResponse : IMessage<TResponse>
{
    private readonly CancellationTokenSource _cancel = new();

    // Unlike its source, the token can be used after the call was disposed.
    private readonly CancellationToken _canceled;
    private readonly GrpcChannel _channel;
    private readonly HttpRequestMessage _request;
    private readonly RequestStreamContent _content;
    private readonly MessageParser<TResponse> _parser;
    private readonly Task<HttpResponseMessage> _response;
    private volatile BufferedFrames? _frames;
    private int _isDisposed;

    internal StreamingCall(
        GrpcChannel channel, HttpRequestMessage request, RequestStreamContent content, MessageParser<TResponse> parser)
    {
        _channel = channel;
        _request = request;
        _content = content;
        _parser = parser;
        _canceled = _cancel.Token;
        _response = channel.SendAsync(request, _canceled);
    }

    public ValueTask WriteAsync(IMessage message, CancellationToken cancellationToken = default) =>
        _content.WriteAsync(_channel.Pack(message.ToByteArray()), cancellationToken);

    /// <summary>Tells the server that no more messages follow.</summary>
    public void CompleteWriting() => _content.Complete();

    /// <summary>Reads the server's messages until it ends the call.</summary>
    /// <exception cref="GrpcException">The call ended with a status other than OK.</exception>
    public async IAsyncEnumerable<TResponse> ReadAllAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await foreach (var message in ReadRawAsync(cancellationToken).ConfigureAwait(false))
        {
            yield return Parse(message.Span);
        }
    }

    /// <summary>Reads the serialized messages. Each is valid only until the next one is read.</summary>
    /// <exception cref="GrpcException">The call ended with a status other than OK.</exception>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadRawAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(_canceled, cancellationToken);
        using var response = await _response.WaitAsync(linked.Token).ConfigureAwait(false);
        AnswerStatus.ThrowIfNotGrpc(response);
        var body = await response.Content.ReadAsStreamAsync(linked.Token).ConfigureAwait(false);
        await using (body.ConfigureAwait(false))
        {
            var frames = _frames = new BufferedFrames(body, _channel.ReceiveBytesMax);
            while (await NextAsync(frames, linked.Token).ConfigureAwait(false) is { } message)
            {
                yield return message;
            }
        }

        AnswerStatus.ThrowIfFailed(response);
    }

    /// <summary>The bytes that were read, with those of an incomplete message. Any thread may ask.</summary>
    public long ReceivedBytes => _frames?.ReadBytes ?? 0;

    /// <summary>Cancels the call. May be called more than once, and while another thread reads.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        _cancel.Cancel();
        _content.Complete();
        _request.Dispose();
        _cancel.Dispose();
    }

    private TResponse Parse(ReadOnlySpan<byte> message)
    {
        try
        {
            return _parser.ParseFrom(message);
        }
        catch (InvalidProtocolBufferException problem)
        {
            throw new GrpcException(
                new Status(StatusCode.Internal, $"grpc: failed to unmarshal the received message: {problem.Message}"));
        }
    }

    private static async ValueTask<ReadOnlyMemory<byte>?> NextAsync(
        BufferedFrames frames, CancellationToken cancellationToken)
    {
        try
        {
            return await frames.ReadAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (IOException problem)
        {
            throw GrpcChannel.Lost(problem);
        }
    }
}
