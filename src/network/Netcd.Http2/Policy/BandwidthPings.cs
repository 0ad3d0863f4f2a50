using Netcd.Http2.Frames;

namespace Netcd.Http2.Policy;

/// <summary>
/// Lets the answer to a Go client's bandwidth PING leave with the next response (ADR 13). That client sends one after
/// any data, unless one is unanswered. So each short call would cost two more packets, and wake both sides once more.
/// </summary>
/// <remarks>
/// Only the client's window depends on the answer. It leaves at once if a response waits for the connection's window,
/// and otherwise within 6 s.
/// </remarks>
internal struct BandwidthPings
{
    // The client averages its first ten round trips. Later ones replace nine tenths of its estimate, so it forgets a
    // late answer within a few round trips of a long response.
    private const int AnsweredAtOnce = 10;

    private int _count;

    /// <summary>Whether an answer is waiting.</summary>
    public bool IsHeld { get; private set; }

    private static ReadOnlySpan<byte> Payload => [2, 4, 16, 16, 9, 14, 7, 7];

    /// <summary>Takes a PING. Returns false if the caller must answer it.</summary>
    /// <param name="payload">The PING's bytes.</param>
    /// <param name="isSending">Whether a response is under way, for which the client may enlarge its window.</param>
    /// <param name="output">Gets the answer to an earlier PING, so that answers keep their order.</param>
    public bool TryHold(ReadOnlySpan<byte> payload, bool isSending, FrameWriter output)
    {
        var wasHeld = IsHeld;
        Release(output);
        if (!payload.SequenceEqual(Payload))
        {
            return false;
        }

        _count = Math.Min(_count + 1, AnsweredAtOnce + 1);
        return IsHeld = _count > AnsweredAtOnce && !isSending && !wasHeld;
    }

    /// <summary>Writes the waiting answer, if there is one.</summary>
    public void Release(FrameWriter output)
    {
        if (IsHeld)
        {
            IsHeld = false;
            output.WritePing(Payload, acknowledge: true);
        }
    }
}
