using Netcd.Doctor.Observed;

namespace Netcd.Doctor.Gauges;

/// <summary>A member at one moment.</summary>
/// <param name="Id">Its ID in hex.</param>
/// <param name="Name">Its name; empty if it has never started.</param>
/// <param name="Endpoint">Where it was asked.</param>
/// <param name="Status">Its answer; null if there was none.</param>
public sealed record MemberGauge(string Id, string Name, string Endpoint, StatusSample? Status)
{
    /// <summary>Why there was no answer; null if there was one.</summary>
    public ProbeFailure? Failure { get; init; }

    /// <summary>Its program with the version; null if its metrics could not be read.</summary>
    public string? Program { get; init; }

    /// <summary>The entries that it has applied fewer than the most advanced member.</summary>
    public long Lag { get; init; }

    /// <summary>Zero if it is unknown, and negative if there is no quota.</summary>
    public long QuotaBytes { get; init; }
}
