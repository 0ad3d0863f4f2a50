namespace Netcd.Simulation.Faults;

/// <summary>What <see cref="FaultKind.EntryFails"/> throws.</summary>
internal sealed class EntryFailedException() : Exception("an entry fails between two of its changes");
