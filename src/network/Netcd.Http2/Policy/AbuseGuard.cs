namespace Netcd.Http2.Policy;

/// <summary>
/// Budgets of a connection for frames that cost us work without being useful. The limits are in <see
/// cref="Http2Limits"/>.
/// </summary>
internal struct AbuseGuard(long frequency)
{
    private const int FullReset = (int)ResetCost.Full;

    private readonly long _frequency = frequency;
    private LeakyBucket _resets = new(FullReset * Http2Limits.ResetsBurst, FullReset * Http2Limits.ResetsPerSecond);
    private LeakyBucket _streamErrors = new(Http2Limits.StreamErrorsBurst, Http2Limits.StreamErrorsPerSecond);
    private LeakyBucket _nuisance =
        new(Http2Limits.NuisanceBurst, Http2Limits.NuisancePerSecond, Http2Limits.NuisanceCreditMax);

    /// <summary>Charges a stream that the client reset before it was answered, or that was refused.</summary>
    public bool TryReset(ResetCost cost, long now) => _resets.TryCharge((int)cost, now, _frequency);

    /// <summary>Charges a stream that we reset because the client violated its rules.</summary>
    public bool TryStreamError(long now) => _streamErrors.TryCharge(1, now, _frequency);

    /// <summary>Charges a frame without data.</summary>
    public bool TryNuisance(int weight, long now) => _nuisance.TryCharge(weight, now, _frequency);

    public void OnUsefulFrame() => _nuisance.Credit(Http2Limits.NuisancePerUsefulFrame);

    public void OnStreamFinished() => _resets.Credit(FullReset);
}
