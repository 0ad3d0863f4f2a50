using Google.Protobuf;
using Netcd.Base.Buffers;
using Netcd.Grpc;

namespace Netcd.Simulation.Clients.Transport;

/// <summary>
/// Both ends of a streaming call. As in the real transport, the queue has a limit, keeps bodies until they are read, and
/// wakes its writer when it is half empty. Both directions keep their order.
/// </summary>
internal sealed class SimStreamCall : StreamOut, ISimCall
{
    private const byte Filler = 0xEE;

    private readonly ClientNetwork _network;
    private readonly ClientCall _call;
    private readonly Action<StreamMessage> _received;
    private readonly Queue<Action> _input = new();
    private readonly Queue<(byte[] Head, SharedBytes? Body, bool FollowsPressure)> _output = new();
    private IStreamCall? _handler;
    private Status? _end;
    private TimeSpan _lastArrival;
    private long _bytes;
    private long _credit;
    private bool _isRefused;
    private bool _hasRefused;
    private bool _isNoticed;
    private bool _isClosed;

    /// <summary>Opens the stream.</summary>
    /// <param name="network">The network.</param>
    /// <param name="call">Ends with the stream.</param>
    /// <param name="received">Gets each response, in the outside process.</param>
    public SimStreamCall(ClientNetwork network, ClientCall call, Action<StreamMessage> received)
    {
        (_network, _call, _received) = (network, call, received);
        network.Begin(call, Cancel);
        ToMember(Open);
    }

    private Cluster.MemberRun Run => _call.Link.Run;

    private bool TakesInput => _handler is not null && _end is null && !_isClosed;

    /// <summary>Sends the call's own request, and nothing more.</summary>
    public void SendOnly()
    {
        Send(_call);
        HalfClose();
    }

    public void Send(ClientCall request)
    {
        if (request != _call)
        {
            _network.World.Trace.Note($"#{_call.Number} sends {MessageText.Of(request.Request)}");
        }

        var payload = request.Payload ?? request.Request.ToByteArray();
        ToMember(() =>
        {
            if (TakesInput)
            {
                (request.StreamIndex, request.LocalIndex) = (_call.LocalIndex, _call.Link.AppliedIndex);
                _handler?.OnMessage(payload);
                Array.Fill(payload, Filler);
            }
        });
    }

    public void HalfClose() => ToMember(() => (TakesInput ? _handler : null)?.OnHalfClose());

    public void Cancel()
    {
        if (_call.Status is null)
        {
            ToMember(() => Close(StreamCloseReason.Canceled));
            _network.End(_call, ClientCall.GaveUp);
        }
    }

    public void Close() => Close(StreamCloseReason.ConnectionLost);

    public override bool TryWrite(ReadOnlySpan<byte> head, SharedBytes? body)
    {
        var length = head.Length + (body?.Length ?? 0);
        if (_isClosed || _end is not null)
        {
            body?.Release();
            return true;
        }

        if (_output.Count > 0 && _bytes + length > _call.Pace.QueueBytes)
        {
            (_isRefused, _hasRefused) = (true, true);
            body?.Release();
            return false;
        }

        _output.Enqueue((head.ToArray(), body, _hasRefused));
        _bytes += length;
        Notice();
        return true;
    }

    public override bool TryHold() => !_isNoticed && (_isNoticed = true);

    public override void SendHeld() => Pump();

    public override void Finish(Status status)
    {
        if (!_isClosed && _end is null)
        {
            _end = status;
            Notice();
        }
    }

    private void ToMember(Action action)
    {
        _input.Enqueue(action);
        Run.Process.After(_network.NextLatency(), "call", () => _input.Dequeue()());
    }

    private void Open()
    {
        if (!Run.IsServing)
        {
            _isClosed = true;
            ToClient([], ClientCall.NotSent);
            return;
        }

        _call.LocalIndex = _call.Link.AppliedIndex;
        _call.Link.Exchanges.Add(this);
        var method = ClientNetwork.HandlerOf(_call);
        _handler = method.Stream?.Open(new CallHead(method, 0, _call.Caller, _call.Link.PeerOf(_call.Caller)), this);
    }

    private void Notice()
    {
        if (!_isNoticed)
        {
            _isNoticed = true;
            Run.Process.Post("socket", Pump);
        }
    }

    private void Pump()
    {
        if (_isClosed)
        {
            return;
        }

        var pace = _network.IsHurried ? ReadPace.Fast : _call.Pace;
        var messages = Take(pace.NextPiece(_network.Prng, _bytes));
        ToClient(messages, _output.Count == 0 ? _end : null);
        if (_output.Count == 0 && _end is not null)
        {
            Close(StreamCloseReason.Finished);
            return;
        }

        // A slow client also pauses after it has read everything.
        _isNoticed = _output.Count > 0 || (messages.Count > 0 && pace.Pause > TimeSpan.Zero);
        if (_isNoticed)
        {
            Run.Process.After(pace.NextPause(_network.Prng), "socket", Pump);
        }

        if (_isRefused && _end is null && _bytes <= _call.Pace.QueueBytes / 2)
        {
            _isRefused = false;
            _handler?.OnWritable();
        }
    }

    private List<StreamMessage> Take(int pieceBytes)
    {
        var messages = new List<StreamMessage>();
        _credit += pieceBytes;
        while (_output.TryPeek(out var next) && next.Head.Length + (next.Body?.Length ?? 0) is var length && length <= _credit)
        {
            _output.Dequeue();
            messages.Add(new StreamMessage(next.Body is null ? next.Head : [.. next.Head, .. next.Body.Span], next.FollowsPressure));
            next.Body?.Release();
            _credit -= length;
            _bytes -= length;
            _network.Bytes += length;
        }

        _credit = _output.Count == 0 ? 0 : _credit;
        return messages;
    }

    private void ToClient(List<StreamMessage> messages, Status? end)
    {
        if (!Run.IsUp || (messages.Count == 0 && end is null))
        {
            return;
        }

        var world = _network.World;
        _lastArrival = TimeSpan.FromTicks(Math.Max(_lastArrival.Ticks, (world.Now + _network.NextLatency()).Ticks));
        world.Outside.After(_lastArrival - world.Now, "answer", () =>
        {
            for (var i = 0; i < messages.Count && _call.Status is null; i++)
            {
                world.Trace.Mix(messages[i].Bytes.Length);
                world.Trace.Note($"#{_call.Number} gets {(_call.Method.Name == "Snapshot" ? "a part" : MessageText.Of(_call.Method.Parser.ParseFrom(messages[i].Bytes)))}");
                _received(messages[i]);
            }

            if (end is not null)
            {
                _network.End(_call, end);
            }
        });
    }

    private void Close(StreamCloseReason reason)
    {
        if (_isClosed)
        {
            return;
        }

        _isClosed = true;
        _call.Link.Exchanges.Remove(this);
        while (_output.TryDequeue(out var message))
        {
            message.Body?.Release();
        }

        _handler?.OnClosed(reason);
    }
}
