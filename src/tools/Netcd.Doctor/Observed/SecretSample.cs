namespace Netcd.Doctor.Observed;

/// <summary>How the API server of Kubernetes stores its secrets.</summary>
/// <param name="Count">All secrets.</param>
/// <param name="Examined">The first ones, by their keys.</param>
/// <param name="HasPlain">Whether one of these is not encrypted.</param>
public sealed record SecretSample(long Count, long Examined, bool HasPlain);
