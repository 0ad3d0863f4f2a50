using System.Buffers;
using Google.Protobuf;
using Netcd.Load.Connections;

namespace Netcd.Load.GrpcGo;

/// <summary>
/// A connection that sends the frames which etcd's Go client would send. It costs the client and the server more than
/// a <see cref="LoadConnection"/>. Any thread may use it. Methods have short names, such as <c>KV/Put</c>.
/// </summary>
internal sealed class GoConnection : IDisposable
{
    /// <summary>The time after which an answer counts as missing.</summary>
    public static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(34);

    private const int ReadBytes = 32 * 1024;

    private readonly Lock _lock = new();
    private readonly Stream _stream;
    private readonly ArrayBufferWriter<byte> _output = new();
    private readonly GoProtocol _protocol;
    private readonly TaskCompletionSource _greeted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isWriting;
    private string? _error;

    private GoConnection(Stream stream, Uri endpoint)
    {
        _stream = stream;
        _protocol = new GoProtocol(endpoint, _output);
        Flush();
        _ = Task.Run(ReadAsync);
    }

    /// <summary>Connects and waits for the server's first frame, which shows that it accepts the certificate.</summary>
    public static async Task<GoConnection> OpenAsync(LoadDialer dialer)
    {
        var connection = new GoConnection(await dialer.ConnectAsync(), dialer.Endpoint);
        await connection._greeted.Task.WaitAsync(AnswerLimit);
        return connection;
    }

    public Task<T> CallAsync<T>(string method, IMessage request, MessageParser<T> parser, TimeSpan? timeout = null)
        where T : IMessage<T> =>
        Start(method, request, timeout ?? AnswerLimit).ReadSingleAsync(parser).WaitAsync(timeout ?? AnswerLimit);

    public QueuedCall OpenStream(string method, IMessage first) => Start(method, first, timeout: null);

    public void Send(GoCall stream, IMessage message)
    {
        lock (_lock)
        {
            _protocol.Send(stream, message, isLast: false);
            Flush();
        }
    }

    /// <inheritdoc cref="GoReceiveWindow.CheckPing"/>
    public void CheckPing(TimeSpan limit)
    {
        lock (_lock)
        {
            _protocol.Window.CheckPing(limit);
        }
    }

    public void Dispose() => Close("the client closed the connection");

    private QueuedCall Start(string method, IMessage request, TimeSpan? timeout)
    {
        lock (_lock)
        {
            var call = _error is null ? new QueuedCall(method) : throw new LoadException(_error);
            _protocol.Start(call, timeout);
            _protocol.Send(call, request, isLast: timeout is not null);
            Flush();
            return call;
        }
    }

    // As in grpc-go, another thread writes. Frames that are queued in the meantime share its write.
    private void Flush()
    {
        if (!_isWriting && _output.WrittenCount > 0)
        {
            _isWriting = true;
            _ = Task.Run(WriteAsync);
        }
    }

    private byte[] TakeOutput()
    {
        lock (_lock)
        {
            var bytes = _output.WrittenSpan.ToArray();
            _output.ResetWrittenCount();
            _isWriting = bytes.Length > 0;
            return bytes;
        }
    }

    private async Task WriteAsync()
    {
        try
        {
            while (TakeOutput() is { Length: > 0 } bytes)
            {
                await _stream.WriteAsync(bytes);
            }
        }
        catch (Exception problem)
        {
            Close(problem.Message);
        }
    }

    private async Task ReadAsync()
    {
        var buffer = new byte[ReadBytes];
        var filled = 0;
        try
        {
            while (await _stream.ReadAsync(buffer.AsMemory(filled)) is > 0 and var read)
            {
                lock (_lock)
                {
                    var taken = _protocol.Process(buffer.AsSpan(0, filled + read));
                    filled += read - taken;
                    buffer.AsSpan(taken, filled).CopyTo(buffer);
                    Flush();
                }

                _greeted.TrySetResult();
            }

            Close("the server closed the connection");
        }
        catch (Exception problem)
        {
            Close(problem.Message);
        }
    }

    private void Close(string error)
    {
        lock (_lock)
        {
            _error ??= error;
            _protocol.EndAll(_error);
        }

        _greeted.TrySetException(new LoadException(error));
        _stream.Dispose();
    }
}
