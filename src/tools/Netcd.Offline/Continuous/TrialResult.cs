namespace Netcd.Offline.Continuous;

/// <summary>What the trial restores have shown.</summary>
/// <param name="Restored">The number of snapshots that were restored, each with its changes.</param>
/// <param name="Matched">The number of the cluster's hashes that the results matched.</param>
/// <param name="Unproven">The number of these snapshots for which there was no hash to compare.</param>
public sealed record TrialResult(int Restored, int Matched, int Unproven);
