using Netcd.Live.Observing;

namespace Netcd.Live.Reclaiming;

/// <summary>The settings of a <see cref="Reclaimer"/>.</summary>
public sealed record ReclaimOptions
{
    /// <summary>The time limit of each short call.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The time limit for one member's compaction or defragmentation.</summary>
    public TimeSpan StepTimeout { get; init; } = TimeSpan.FromMinutes(30);

    /// <summary>How long a member may take to be healthy again.</summary>
    public TimeSpan RecoveryTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The time for finding out what fills the store; zero reads no values.</summary>
    public TimeSpan ScanTimeout { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>The number of recent revisions that stay readable, beside the current one.</summary>
    public long KeptRevisions { get; init; }

    /// <summary>Whether to keep the whole history.</summary>
    public bool OnlyDefragments { get; init; }

    /// <summary>Whether to remove all old values from the members' files, whatever space that gains.</summary>
    public bool Erases { get; init; }

    /// <summary>Where to look for the quota if neither the status nor the client port has it.</summary>
    public MetricsAddresses Metrics { get; init; } = MetricsAddresses.Usual;

    /// <summary>Returns the value of a variable, for the settings of a proxy.</summary>
    public Func<string, string?> Environment { get; init; } = static _ => null;
}
