namespace Netcd.Http2.Policy;

/// <summary>
/// Counts charges, which expire over time. The clock is read only if the bucket would overflow. Up to <paramref
/// name="creditMax"/> credit can be saved, for charges that arrive later all at once.
/// </summary>
internal struct LeakyBucket(int capacity, int leakPerSecond, int creditMax = 0)
{
    private const int IdleSecondsMax = 1000;

    private readonly int _capacity = capacity;
    private readonly int _leakPerSecond = leakPerSecond;
    private readonly int _creditMax = creditMax;
    private long _level;
    private long _leakedUntil;

    /// <summary>Adds a charge. Returns false if the bucket overflows.</summary>
    public bool TryCharge(int amount, long now, long frequency)
    {
        _level += amount;
        if (_level <= _capacity)
        {
            return true;
        }

        // Limit the elapsed time, so that the product below cannot overflow.
        var elapsed = Math.Clamp(now - _leakedUntil, 0, IdleSecondsMax * frequency);
        _level = Math.Max(amount, _level - (elapsed * _leakPerSecond / frequency));
        _leakedUntil = now;
        return _level <= _capacity;
    }

    public void Credit(int amount) => _level = Math.Max(-_creditMax, _level - amount);
}
