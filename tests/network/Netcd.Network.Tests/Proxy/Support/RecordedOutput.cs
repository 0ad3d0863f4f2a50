using Netcd.Base.Buffers;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Calls;

namespace Netcd.Proxy.Tests.Support;

/// <summary>The response side of a call, which accepts messages as long as it has room.</summary>
internal sealed class RecordedOutput : StreamOut
{
    private readonly Lock _lock = new();
    private readonly List<WatchResponse> _taken = [];
    private int _room = int.MaxValue;

    /// <summary>Number of messages that it still accepts.</summary>
    public int Room
    {
        get => Volatile.Read(ref _room);
        set
        {
            lock (_lock)
            {
                _room = value;
            }
        }
    }

    /// <summary>Number of messages for which it had no room.</summary>
    public int Refusals { get; private set; }

    public Status? End { get; private set; }

    public List<WatchResponse> Taken
    {
        get
        {
            lock (_lock)
            {
                return [.. _taken];
            }
        }
    }

    public CallOutput Call() =>
        new(this, new ProxyMethodCounters(new CallCounters(), "etcdserverpb.Watch", "Watch", "bidi_stream"));

    /// <summary>Keeps the writers of other threads waiting while an action runs.</summary>
    public void Hold(Action action)
    {
        lock (_lock)
        {
            action();
        }
    }

    public override bool TryWrite(ReadOnlySpan<byte> head, SharedBytes? body)
    {
        lock (_lock)
        {
            if (Room == 0)
            {
                Refusals++;
                body?.Release();
                return false;
            }

            Room--;
            _taken.Add(WatchResponse.Parser.ParseFrom([.. head, .. body is null ? [] : body.Span]));
            body?.Release();
            return true;
        }
    }

    public override void Finish(Status status) => End ??= status;
}
