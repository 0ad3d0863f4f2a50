using Netcd.Base.Buffers;
using Netcd.Store.Watch;

namespace Netcd.Store.Tests;

/// <summary>The outgoing side of a stream, which accepts as many messages as the test allows.</summary>
internal sealed class TestSink : IWatchSink
{
    private readonly List<SeenResponse> _responses = [];

    /// <summary>How many more messages it accepts before it is full.</summary>
    public int Room { get; set; } = int.MaxValue;

    public bool HasRefused { get; set; }

    public bool Compresses { get; set; }

    public bool IsHeld { get; private set; }

    /// <summary>Returns all messages since the last call, unless they are still held.</summary>
    public List<SeenResponse> Take()
    {
        lock (_responses)
        {
            if (IsHeld)
            {
                return [];
            }

            List<SeenResponse> taken = [.. _responses];
            _responses.Clear();
            return taken;
        }
    }

    public bool TryHold()
    {
        var wasHeld = IsHeld;
        IsHeld = true;
        return !wasHeld;
    }

    public void SendHeld() => IsHeld = false;

    public bool TryWrite(ReadOnlySpan<byte> head, SharedBytes? body)
    {
        if (Room == 0)
        {
            body?.Release();
            HasRefused = true;
            return false;
        }

        Room -= Room == int.MaxValue ? 0 : 1;
        byte[] message = body is null ? head.ToArray() : [.. head, .. body.Span];
        body?.Release();
        lock (_responses)
        {
            _responses.Add(SeenResponse.Parse(message));
        }

        return true;
    }
}
