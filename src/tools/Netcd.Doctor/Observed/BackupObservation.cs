namespace Netcd.Doctor.Observed;

/// <summary>The newest moment that a backup holds, as far as the names and times of its files tell.</summary>
public sealed record BackupObservation
{
    public required string Place { get; set; }

    /// <summary>Why the place could not be read; null if it could.</summary>
    public ProbeFailure? Failure { get; set; }

    /// <summary>If false, the place holds single snapshots, or nothing.</summary>
    public bool IsContinuous { get; set; }

    /// <summary>Null if nothing can be restored.</summary>
    public DateTimeOffset? Newest { get; set; }

    /// <summary>The newest single snapshot; empty if there is none.</summary>
    public string File { get; set; } = "";

    /// <summary>Empty if it is unknown.</summary>
    public string ClusterId { get; set; } = "";

    /// <summary>The first few missing or damaged files.</summary>
    public IReadOnlyList<string> Problems { get; set; } = [];
}
