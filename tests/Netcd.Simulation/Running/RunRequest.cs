namespace Netcd.Simulation.Running;

/// <summary>What the command line says about each run.</summary>
internal sealed record RunRequest
{
    /// <summary>Replaces the number of members that the seed draws.</summary>
    public int? Members { get; init; }

    /// <summary>Whether notes for people are kept.</summary>
    public bool IsRecording { get; init; }

    /// <summary>Whether the notes include every message between members.</summary>
    public bool ShowsMessages { get; init; }

    /// <summary>A real folder that gets a crash state of each run; null for none.</summary>
    public string? CrashStatesFolder { get; init; }
}
