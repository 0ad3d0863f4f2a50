namespace Netcd.Doctor.Observed;

/// <summary>A kind of Kubernetes object that has most keys of a large store.</summary>
/// <param name="Prefix">The folder of the kind.</param>
/// <param name="Keys">Its keys at the end of the sample.</param>
/// <param name="AllKeys">All keys below <c>/registry/</c> then.</param>
/// <param name="KeysPerSecond">How fast it grew during the sample.</param>
public sealed record KindSample(string Prefix, long Keys, long AllKeys, double KeysPerSecond);
