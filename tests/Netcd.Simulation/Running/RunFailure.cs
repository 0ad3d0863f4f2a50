namespace Netcd.Simulation.Running;

/// <summary>The first check that failed in a run.</summary>
/// <param name="Check">The check's short name, the same for all failures of one kind.</param>
/// <param name="Message">What was expected, and what happened.</param>
internal sealed record RunFailure(string Check, string Message);
