namespace Netcd.Grpc.Server.Timers;

/// <summary>A timer in a <see cref="TimerWheel"/>. Its owner reuses it. The wheel's lock guards the fields.</summary>
internal sealed class WheelTimer(IDeadlineOwner owner)
{
    internal IDeadlineOwner Owner { get; } = owner;

    /// <summary>Whether it may expire a second late, which saves the short ticks.</summary>
    internal bool IsRough { get; init; }

    internal int StreamId { get; set; }

    internal int Generation { get; set; }

    /// <summary>The timestamp at which the timer expires.</summary>
    internal long Due { get; set; }

    /// <summary>The wheel that contains the timer; null for none.</summary>
    internal TimerWheel? Wheel { get; set; }

    internal int Slot { get; set; }

    internal WheelTimer? Next { get; set; }

    internal WheelTimer? Previous { get; set; }
}
