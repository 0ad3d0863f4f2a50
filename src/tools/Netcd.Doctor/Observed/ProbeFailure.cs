namespace Netcd.Doctor.Observed;

/// <param name="Kind">What the failure means.</param>
/// <param name="Text">The error, as the system or the server gave it.</param>
public sealed record ProbeFailure(FailureKind Kind, string Text);
