namespace Netcd.Doctor.Observed;

/// <summary>Bounds of the seconds by which a member's clock is ahead of the observer's.</summary>
public sealed record ClockOffset(double SecondsMin, double SecondsMax);
