namespace Netcd.Daemon.Logging;

/// <summary>
/// Prevents an error that occurs thousands of times per second from filling the disk. Of each message, the first
/// hundred lines in a second are written, and then every hundredth, as in etcd (the sampling in zap's production
/// configuration).
/// </summary>
internal sealed class LogSampler(TimeProvider time)
{
    private const int First = 100;
    private const int Then = 100;

    // As in zap, messages with the same slot are counted together.
    private readonly Slot[] _slots = new Slot[4096];

    private readonly Lock _lock = new();

    /// <summary>Counts a line, and returns whether to write it. Thread safe.</summary>
    public bool IsWanted(LogLevel level, string message)
    {
        var second = time.GetTimestamp() / time.TimestampFrequency;
        ref var slot = ref _slots[(uint)HashCode.Combine(level, message) % (uint)_slots.Length];
        lock (_lock)
        {
            slot = slot.Second == second ? slot with { Lines = slot.Lines + 1 } : new Slot(second, 1);
            return slot.Lines <= First || (slot.Lines - First) % Then == 0;
        }
    }

    private readonly record struct Slot(long Second, long Lines);
}
