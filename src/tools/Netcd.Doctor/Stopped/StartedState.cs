using Netcd.Doctor.Observed;

namespace Netcd.Doctor.Stopped;

/// <summary>A member's state after a start has applied the committed entries of its log.</summary>
public sealed record StartedState
{
    public required long Revision { get; init; }

    public required long SizeBytes { get; init; }

    public required long InUseBytes { get; init; }

    public IReadOnlyList<RaisedAlarm> Alarms { get; init; } = [];

    /// <summary>Whether the member's own files record its removal from the cluster.</summary>
    public bool IsRemoved { get; init; }

    public bool IsOnlyVoter { get; init; }

    /// <summary>The version to which a downgrade is enabled, or empty.</summary>
    public string DowngradeTarget { get; init; } = "";
}
