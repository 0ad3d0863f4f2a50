using Netcd.Base.Buffers;

namespace Netcd.Store.Watch;

/// <summary>
/// The outgoing side of one watch stream. Only the hub's notifier calls it, one call at a time. It must never block.
/// </summary>
public interface IWatchSink
{
    /// <summary>Whether <see cref="TryWrite"/> compresses responses, which may take milliseconds.</summary>
    bool Compresses => false;

    /// <summary>
    /// Sends one WatchResponse that consists of <paramref name="head"/>, which is copied, and <paramref name="body"/>.
    /// The call takes over the reference to the body, even if it returns false. False means that the stream is full and
    /// nothing was accepted; call <see cref="WatchStream.OnWritable"/> when there is room.
    /// </summary>
    bool TryWrite(ReadOnlySpan<byte> head, SharedBytes? body);

    /// <summary>Keeps responses until <see cref="SendHeld"/>, which must follow if this returns true.</summary>
    bool TryHold() => false;

    /// <summary>Sends the kept responses, on the calling thread if possible.</summary>
    void SendHeld()
    {
    }
}
