namespace Netcd.Server.Jobs.KeyLimits;

/// <summary>The result of <see cref="KeyLimiter.Decide"/>. At most one of the properties is set.</summary>
public readonly record struct KeyLimitVerdict
{
    /// <summary>The request is refused, because this prefix would have too many keys.</summary>
    public KeyGrowth? Excess { get; init; }

    /// <summary>The request fits only if other proposals fail. Ask again later.</summary>
    public bool MustWait { get; init; }

    /// <summary>The request must be proposed with this.</summary>
    public KeyReservation? Reservation { get; init; }
}
