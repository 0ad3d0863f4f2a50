using Google.Protobuf;
using Netcd.Base;
using Netcd.Grpc;

namespace Netcd.Simulation.Clients.Transport;

/// <summary>
/// The transport's side of a unary call. A reply leaves only after a flush, and a long one is read at the client's pace.
/// </summary>
internal sealed class SimUnaryCall(ClientNetwork network, ClientCall call) : ICallOwner, ICallState, IReplySink, ISimCall
{
    // Shows bytes that a handler does not write.
    private const byte Filler = 0xEE;

    private Status? _status;
    private byte[] _body = [];
    private int _filled;
    private IReplySource? _source;
    private bool _isFlushed;
    private bool _isAbandoned;

    private World World => network.World;

    private Cluster.MemberRun Run => call.Link.Run;

    public object Sender => call.Link.PeerOf(call.Caller).Connection;

    public void Send()
    {
        var payload = call.Payload ?? call.Request.ToByteArray();
        network.Bytes += payload.Length;
        network.Begin(call, GiveUp);
        Run.Process.After(network.NextLatency(), "call", () => Invoke(payload));
    }

    public bool IsAbandoned(int streamId) => _isAbandoned;

    public Span<byte> BeginMessage(int length)
    {
        Set(Status.OK);
        _body = new byte[length];
        Array.Fill(_body, Filler);
        return _body;
    }

    public void Error(Status status) => Set(status);

    public void Source(IReplySource source)
    {
        Set(Status.OK);
        _source = source;
        _body = new byte[source.Length];
    }

    public void Complete(int streamId, int generation, in Reply reply)
    {
        if (reply.Source is { } source)
        {
            Source(source);
            return;
        }

        Set(reply.Status);
        _body = reply.Message?.Span.ToArray() ?? [];
        reply.Message?.Release();
    }

    public void Flush()
    {
        if (_status is null || _isFlushed)
        {
            return;
        }

        _isFlushed = true;
        if (_source is null || _isAbandoned)
        {
            Read();
        }
        else
        {
            Run.Process.Post("socket", Read);
        }
    }

    public void Close()
    {
        _isAbandoned = true;
        ReleaseSource();
    }

    private void Invoke(byte[] payload)
    {
        if (!Run.IsServing)
        {
            Answer(ClientCall.NotSent);
            return;
        }

        call.LocalIndex = call.Link.AppliedIndex;
        call.FreeBytes = call.Caller.LoginIndex <= call.LocalIndex ? call.Link.FreeBytes : null;
        call.Link.Exchanges.Add(this);
        if (Run.Member.Leader.IsNone)
        {
            call.Link.Leaderless.Add(call);
        }

        // The message is valid only during the call.
        var message = payload.ToArray();
        var method = ClientNetwork.HandlerOf(call);
        var reply = new ReplyWriter(this);
        var step = CallStep.Done;
        try
        {
            var head = new CallHead(method, 0, call.Caller, call.Link.PeerOf(call.Caller));
            step = method.Unary?.Invoke(head, message, ref reply, new CallTicket(this, 1, 1) { State = this }) ?? CallStep.Pending;
        }
        catch (CorruptionException damage)
        {
            (_status, _body) = (Run.Api.StatusOf(damage) ?? throw new InvalidOperationException("fatal damage", damage), []);
        }

        Array.Fill(message, Filler);
        if (step == CallStep.Done)
        {
            Flush();
        }
    }

    private void Set(Status status)
    {
        if (_status is not null && Run.IsUp)
        {
            World.Fail("transport", $"{call} is answered twice: {_status}, then {status}");
        }

        _status = status;
    }

    private void GiveUp()
    {
        if (call.Status is null)
        {
            World.Outside.After(network.NextLatency(), "reset", () =>
            {
                _isAbandoned = true;
                network.OnAbandoned(call);
            });
            network.End(call, ClientCall.GaveUp);
        }
    }

    private void Read()
    {
        if (_source is not null && !_isAbandoned && TryFill(_source) && _filled < _body.Length)
        {
            Run.Process.After(network.IsHurried ? TimeSpan.Zero : call.Pace.NextPause(network.Prng), "socket", Read);
            return;
        }

        ReleaseSource();
        call.Link.Exchanges.Remove(this);
        if (!_isAbandoned && _status is not null)
        {
            Answer(_status);
        }
    }

    private bool TryFill(IReplySource source)
    {
        var piece = _body.AsSpan(_filled, Math.Min(_body.Length - _filled, call.Pace.NextPiece(network.Prng, _body.Length)));
        try
        {
            if (source.Fill(piece) is var count && count != piece.Length)
            {
                World.Fail("transport", $"the answer to {call} ends after {_filled + count} of {_body.Length} bytes");
            }

            _filled += piece.Length;
            return true;
        }
        catch (ReplyEndedException ended)
        {
            (_status, _body) = (ended.Status, []);
        }
        catch (Exception problem) when (!Run.IsUp || (problem is IOException && Run.Disk.Failures > 0))
        {
            (_status, _body) = (ClientCall.Lost, []);
        }

        return false;
    }

    private void ReleaseSource()
    {
        _source?.Release();
        _source = null;
    }

    private void Answer(Status status)
    {
        if (!Run.IsUp)
        {
            return;
        }

        network.Bytes += _body.Length;
        World.Outside.After(network.NextLatency(), "answer", () =>
        {
            if (call.Status is null)
            {
                call.SetBody(_body);
                network.End(call, status);
            }
        });
    }
}
