using System.Diagnostics;
using System.Net.Sockets;
using Google.Protobuf;
using Netcd.Load.Connections;
using Netcd.Load.GrpcGo;
using Netcd.Native.Tls;

namespace Netcd.Load.Polling;

/// <summary>Sends the same frames as a <see cref="GoConnection"/>, but on a <see cref="PollLoop"/>.</summary>
internal sealed class PolledGoConnection : PolledSocket
{
    private readonly GoProtocol _protocol;
    private readonly Queue<(Task Answer, long Began)> _waiting = new();
    private string? _error;

    private PolledGoConnection(
        PollLoop loop, Socket socket, TlsSession? tls, Func<byte[][], CertificateVerdict> verify, Uri endpoint)
        : base(loop, socket, tls, verify)
    {
        _protocol = new GoProtocol(endpoint, Output);
        tls?.Request(endpoint.HostNameType == UriHostNameType.Dns ? endpoint.Host : "", "\u0002h2"u8);
        SayHello();
        SendSoon();
    }

    /// <param name="loop">The loop that will serve the connection.</param>
    /// <param name="options">The endpoints and certificates.</param>
    /// <param name="number">Selects the endpoint. Consecutive numbers use the endpoints in turn.</param>
    public static PolledGoConnection Open(PollLoop loop, LoadOptions options, int number)
    {
        var endpoint = options.Endpoints[number % options.Endpoints.Length];
        using var context = endpoint.Scheme == "https" ? LoadTls.Context(options, isServer: false) : null;
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            socket.Connect(endpoint.Host, endpoint.Port);
        }
        catch (SocketException problem)
        {
            socket.Dispose();
            throw new LoadException($"cannot connect to {endpoint}: {problem.Message}", problem);
        }

        var connection = new PolledGoConnection(
            loop, socket, context is null ? null : new TlsSession(context),
            chain => LoadTls.Verify(options, endpoint, chain), endpoint);
        loop.Add(connection);
        return connection;
    }

    /// <summary>Makes a call. <paramref name="merge"/> adds some of the answer's fields to the result.</summary>
    /// <exception cref="CallFailedException">The call has ended with another status than OK.</exception>
    public Task<T> CallAsync<T>(string method, IMessage request, T answer, Action<T, ReadOnlySpan<byte>> merge)
    {
        var answered = new TaskCompletionSource<T>();
        var answers = 0;
        Start(new PolledCall(method, OnFields, OnEnd), request, GoConnection.AnswerLimit);
        ForgetAnswered();
        _waiting.Enqueue((answered.Task, Stopwatch.GetTimestamp()));
        return answered.Task;

        void OnFields(ReadOnlySpan<byte> fields, bool areLast)
        {
            merge(answer, fields);
            answers += areLast ? 1 : 0;
        }

        void OnEnd(string? error) => _ = error is null && answers == 1
            ? answered.TrySetResult(answer)
            : answered.TrySetException(error is null
                ? new LoadException($"{method}: got {answers} answers")
                : new CallFailedException($"{method}: {error}"));
    }

    public void OpenStream(PolledCall stream, IMessage first) => Start(stream, first, timeout: null);

    public void Send(PolledCall stream, IMessage message)
    {
        _protocol.Send(stream, message, isLast: false);
        SendSoon();
    }

    /// <summary>Fails all calls if one has waited for <see cref="GoConnection.AnswerLimit"/>.</summary>
    public void EndOverdueCalls()
    {
        ForgetAnswered();
        if (_waiting.TryPeek(out var oldest) && Stopwatch.GetElapsedTime(oldest.Began) > GoConnection.AnswerLimit)
        {
            OnClosed($"no answer within {GoConnection.AnswerLimit.TotalSeconds} s");
        }
    }

    /// <inheritdoc cref="GoReceiveWindow.CheckPing"/>
    public void CheckPing(TimeSpan limit) => _protocol.Window.CheckPing(limit);

    protected override int Process(ReadOnlySpan<byte> input) => _protocol.Process(input);

    protected override void OnClosed(string reason) => _protocol.EndAll(_error ??= reason);

    private void Start(PolledCall call, IMessage request, TimeSpan? timeout)
    {
        _protocol.Start(_error is null ? call : throw new CallFailedException($"{call.Method}: {_error}"), timeout);
        _protocol.Send(call, request, isLast: timeout is not null);
        SendSoon();
    }

    private void ForgetAnswered()
    {
        while (_waiting.TryPeek(out var oldest) && oldest.Answer.IsCompleted)
        {
            _waiting.Dequeue();
        }
    }
}
