using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Google.Protobuf;
using Netcd.Http2;
using Netcd.Http2.Hpack;

namespace Netcd.Load.Neighbours;

/// <summary>
/// A gRPC connection that can also misbehave: stop reading, withhold windows, or send any bytes. Calls block, and a
/// thread of its own reads. It has no time limits: its owner disposes of it, which ends every wait. Thread safe.
/// </summary>
internal sealed class RawConnection : IDisposable
{
    private const int BufferBytes = 64 * 1024;

    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly BufferedStream _output;
    private readonly HpackDecoder _decoder = new();
    private readonly Http2Headers _headers = new();
    private readonly Dictionary<int, RawCall> _calls = [];
    private readonly Dictionary<string, byte[]> _heads = [];
    private readonly (string, string)[] _metadata;

    // Lock order: _writing, then _state. The reader never takes _writing, so a full socket does not stop it.
    private readonly Lock _writing = new();
    private readonly object _state = new();
    private long _windowBytes = RawFrames.DefaultWindowBytes;
    private int _streamWindowBytes = RawFrames.DefaultWindowBytes;
    private int _nextStreamId = 1;
    private string? _failure;
    private volatile int _readPauseMilliseconds;

    /// <param name="port">A port on loopback.</param>
    /// <param name="windowBytes">How much each stream receives. Windows are never refilled.</param>
    /// <param name="metadata">Further headers of each call.</param>
    public RawConnection(int port, int windowBytes, params (string, string)[] metadata)
    {
        _metadata = metadata;
        _socket.NoDelay = true;
        _socket.Connect(IPAddress.Loopback, port);
        _output = new BufferedStream(new NetworkStream(_socket), BufferBytes);
        _output.Write(RawFrames.Preface);
        SetWindow(windowBytes);
        Write(RawFrames.WindowUpdate, 0, 0, RawFrames.Number(int.MaxValue - RawFrames.DefaultWindowBytes));
        new Thread(Read, 256 * 1024) { IsBackground = true }.Start();
    }

    /// <summary>The pause before each read of the socket, which takes at most 64 KiB.</summary>
    public int ReadPauseMilliseconds { get => _readPauseMilliseconds; set => _readPauseMilliseconds = value; }

    public int SettingsAcknowledged { get; private set; }

    public void SetWindow(int bytes) =>
        Write(RawFrames.Settings, 0, 0, [0, RawFrames.InitialWindowSetting, .. RawFrames.Number(bytes)]);

    /// <param name="method">A whole path, or the part after <c>/etcdserverpb.</c></param>
    /// <param name="onMessage">Runs on the reading thread.</param>
    public RawCall Open(string method, Action<RawCall>? onMessage = null)
    {
        lock (_writing)
        {
            var call = new RawCall(_nextStreamId, onMessage);
            _nextStreamId += 2;
            lock (_state)
            {
                _calls.Add(call.StreamId, call);
            }

            var head = Head(method);
            for (var at = 0; at < head.Length; at += RawFrames.PayloadBytesMax)
            {
                var length = Math.Min(head.Length - at, RawFrames.PayloadBytesMax);
                var flags = at + length == head.Length ? RawFrames.EndHeaders : 0;
                var type = at == 0 ? RawFrames.Headers : RawFrames.Continuation;
                Write(type, flags, call.StreamId, head.AsSpan(at, length));
            }

            return call;
        }
    }

    /// <summary>Queues a message. The next wait sends it.</summary>
    public void Send(RawCall call, IMessage message) => Send(call, message.ToByteArray(), isLast: false);

    public void Send(RawCall call, byte[] message, bool isLast, bool isCompressed = false)
    {
        ReadOnlySpan<byte> rest = [(byte)(isCompressed ? 1 : 0), .. RawFrames.Number(message.Length), .. message];
        while (!rest.IsEmpty && !call.HasEnded)
        {
            var length = TakeWindow(call, Math.Min(rest.Length, RawFrames.PayloadBytesMax));
            if (length == 0)
            {
                WaitUntil(() => call.HasEnded || Window(call) > 0);
                continue;
            }

            var flags = isLast && length == rest.Length ? RawFrames.EndStream : 0;
            Write(RawFrames.Data, flags, call.StreamId, rest[..length]);
            rest = rest[length..];
        }
    }

    public RawCall Start(string method, IMessage request) => Start(method, request.ToByteArray());

    public RawCall Start(string method, byte[] request, bool isCompressed = false)
    {
        var call = Open(method);
        Send(call, request, isLast: true, isCompressed);
        return call;
    }

    /// <summary>Waits for the end of a call, which may be a failure.</summary>
    public RawCall Finish(RawCall call)
    {
        WaitUntil(() => call.HasEnded);
        return call;
    }

    /// <summary>Makes a call that must succeed.</summary>
    public RawCall Call(string method, IMessage request)
    {
        var call = Finish(Start(method, request));
        call.ExpectSuccess();
        return call;
    }

    /// <summary>Makes calls that must succeed, and returns the last.</summary>
    public RawCall CallMany(string method, int count, int inFlight, Func<int, IMessage> request) =>
        CallMany(count, inFlight, number => Start(method, request(number)));

    public RawCall CallMany(int count, int inFlight, Func<int, RawCall> start)
    {
        var calls = new RawCall[count];
        var finished = 0;
        for (var number = 0; number < count; number++)
        {
            calls[number] = start(number);
            if (number + 1 - finished == inFlight || number + 1 == count)
            {
                // Half of them end before the next start, so that requests are sent in batches.
                for (var keep = number + 1 == count ? 0 : inFlight / 2; number + 1 - finished > keep; finished++)
                {
                    Finish(calls[finished]).ExpectSuccess();
                }
            }
        }

        return calls[^1];
    }

    /// <summary>Waits until a stream has received that many messages in all.</summary>
    public void Receive(RawCall call, int messages) => WaitUntil(call, () => call.Messages >= messages);

    /// <summary>Waits for a condition, before which the call must not end.</summary>
    public void WaitUntil(RawCall call, Func<bool> isDone)
    {
        WaitUntil(() => isDone() || call.HasEnded);
        LoadException.ThrowUnless(isDone(), $"a stream ended early: {call.Error}");
    }

    public void WaitUntil(Func<bool> isDone)
    {
        Flush();
        lock (_state)
        {
            while (!isDone())
            {
                LoadException.ThrowUnless(_failure is null, $"the connection ended: {_failure}");
                Monitor.Wait(_state);
            }
        }
    }

    public void Flush()
    {
        lock (_writing)
        {
            _output.Flush();
        }
    }

    /// <summary>Resets the connection, as happens when a client is killed.</summary>
    public void Dispose()
    {
        Fail("closed by the client");
        _socket.Close(0);
    }

    private long Window(RawCall call) => Math.Min(_windowBytes, _streamWindowBytes + call.CreditBytes);

    private int TakeWindow(RawCall call, int wantedBytes)
    {
        lock (_state)
        {
            var bytes = (int)Math.Clamp(Window(call), 0, wantedBytes);
            _windowBytes -= bytes;
            call.CreditBytes -= bytes;
            return bytes;
        }
    }

    private byte[] Head(string method) => _heads.TryGetValue(method, out var head) ? head
        : _heads[method] = RawFrames.HeaderBlock(
        [
            (":method", "POST"), (":scheme", "http"), (":path", method[0] == '/' ? method : $"/etcdserverpb.{method}"),
            (":authority", "localhost"), ("content-type", "application/grpc"), ("te", "trailers"), .. _metadata,
        ]);

    private void Write(byte type, int flags, int streamId, ReadOnlySpan<byte> payload)
    {
        lock (_writing)
        {
            RawFrames.Write(_output, type, flags, streamId, payload);
        }
    }

    private void Acknowledge(byte type, byte[] payload) => ThreadPool.QueueUserWorkItem(_ =>
    {
        try
        {
            Write(type, RawFrames.Acknowledge, 0, payload);
            Flush();
        }
        catch (Exception problem) when (problem is IOException or ObjectDisposedException)
        {
            Fail(problem.Message);
        }
    });

    private void Fail(string reason)
    {
        lock (_state)
        {
            _failure ??= reason;
            Monitor.PulseAll(_state);
        }
    }

    private void Read()
    {
        var buffer = new byte[BufferBytes];
        try
        {
            for (var filled = 0; _socket.Receive(buffer.AsSpan(filled)) is > 0 and var read;)
            {
                var rest = buffer.AsSpan(0, filled + read);
                lock (_state)
                {
                    while (rest.Length >= RawFrames.HeaderBytes
                        && RawFrames.HeaderBytes + (Number(rest) >> 8) is var end && end <= rest.Length)
                    {
                        OnFrame(rest[3], rest[4], Number(rest[5..]), rest[RawFrames.HeaderBytes..end]);
                        rest = rest[end..];
                    }

                    Monitor.PulseAll(_state);
                }

                rest.CopyTo(buffer);
                filled = rest.Length;
                for (var paused = 0; paused < _readPauseMilliseconds && _failure is null; paused += 10)
                {
                    Thread.Sleep(10);
                }
            }

            Fail("closed by the server");
        }
        catch (Exception problem) when (problem is SocketException or ObjectDisposedException or LoadException)
        {
            Fail(problem.Message);
        }
    }

    private void OnFrame(byte type, byte flags, int streamId, ReadOnlySpan<byte> payload)
    {
        var call = _calls.GetValueOrDefault(streamId);
        switch (type)
        {
            case RawFrames.Data:
                call?.OnData(payload);
                break;
            case RawFrames.Headers:
                _headers.Reset(BufferBytes);
                LoadException.ThrowUnless(_decoder.Decode(payload, _headers) is null, "malformed headers");
                if ((flags & RawFrames.EndStream) != 0 && _calls.Remove(streamId))
                {
                    call?.OnEnd(Text("grpc-status"u8) is var status && status == "0"
                        ? null : $"status {status}: {Text("grpc-message"u8)}");
                }

                break;
            case RawFrames.Reset when _calls.Remove(streamId):
                call?.OnEnd($"reset with code {Number(payload)}");
                break;
            case RawFrames.Settings when flags == RawFrames.Acknowledge:
                SettingsAcknowledged++;
                break;
            case RawFrames.Settings:
                for (; !payload.IsEmpty; payload = payload[6..])
                {
                    _streamWindowBytes =
                        payload is [0, RawFrames.InitialWindowSetting, ..] ? Number(payload[2..]) : _streamWindowBytes;
                }

                Acknowledge(type, []);
                break;
            case RawFrames.Ping when flags != RawFrames.Acknowledge:
                Acknowledge(type, payload.ToArray());
                break;
            case RawFrames.GoAway:
                throw new LoadException($"GOAWAY {Number(payload[4..])} {Encoding.UTF8.GetString(payload[8..])}");
            case RawFrames.WindowUpdate when streamId == 0:
                _windowBytes += Number(payload);
                break;
            case RawFrames.WindowUpdate when call is not null:
                call.CreditBytes += Number(payload);
                break;
        }
    }

    private string Text(ReadOnlySpan<byte> name) =>
        _headers.TryGetValue(name, out var value) ? Encoding.UTF8.GetString(value) : "";

    private static int Number(ReadOnlySpan<byte> bytes) => BinaryPrimitives.ReadInt32BigEndian(bytes);
}
