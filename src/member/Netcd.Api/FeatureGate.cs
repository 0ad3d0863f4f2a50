namespace Netcd.Api;

/// <summary>A feature gate.</summary>
/// <param name="Name">The gate's name.</param>
/// <param name="Stage">ALPHA, BETA or GA.</param>
/// <param name="IsOn">Whether it is on.</param>
public sealed record FeatureGate(string Name, string Stage, bool IsOn);
