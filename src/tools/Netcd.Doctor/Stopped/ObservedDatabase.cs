namespace Netcd.Doctor.Stopped;

/// <param name="Applied">The last entry whose effects are in the file.</param>
/// <param name="StorageVersion">Null if the file has none, as before etcd 3.6.</param>
public sealed record ObservedDatabase(LogPosition Applied, string? StorageVersion = null);
