using Netcd.Base.Buffers;
using Netcd.Base.TestBuilds;

namespace Netcd.Store.Watch;

/// <summary>
/// Lets the notifier send the first few responses of a round itself, because waking another thread costs more than
/// sending them. Other threads send the rest, while the notifier goes on. Notifier only.
/// </summary>
/// <remarks>The responses only wait in their stream's queue until the round ends.</remarks>
internal sealed class HeldSinks
{
    public const int ResponsesMax = 4;

    // Together they stay well below what a stream can queue, because nothing leaves a held stream.
    private static int HeldBodyBytesMax => Knob.Of(32 * 1024, least: 16);

    private readonly List<IWatchSink> _held = [];
    private int _responses;

    /// <inheritdoc cref="IWatchSink.TryWrite"/>
    public bool TryWrite(IWatchSink sink, ReadOnlySpan<byte> head, SharedBytes? body)
    {
        if (_responses == ResponsesMax || body?.Length > HeldBodyBytesMax)
        {
            Send();
        }
        else
        {
            _responses++;
            if (sink.TryHold())
            {
                _held.Add(sink);
            }
        }

        return sink.TryWrite(head, body);
    }

    /// <summary>Sends what is held, and begins to count again.</summary>
    public void EndRound()
    {
        Send();
        _responses = 0;
    }

    private void Send()
    {
        foreach (var sink in _held)
        {
            sink.SendHeld();
        }

        _held.Clear();
    }
}
