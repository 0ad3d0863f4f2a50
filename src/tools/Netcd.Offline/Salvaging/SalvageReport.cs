using Netcd.Doctor.Observed;

namespace Netcd.Offline.Salvaging;

/// <summary>What a salvage has written, and what it knows about the difference from the member's last state.</summary>
public sealed record SalvageReport
{
    public required SalvageVerdict Verdict { get; init; }

    /// <summary>The state that the snapshot begins with, in words.</summary>
    public required string Source { get; init; }

    /// <summary>The number of log entries that were applied to it.</summary>
    public required long ReplayedEntries { get; init; }

    /// <summary>The last entry that any file tells of.</summary>
    public required ulong LastEntry { get; init; }

    public required long Revision { get; init; }

    public required long Keys { get; init; }

    public required int Leases { get; init; }

    public required bool HasAuthentication { get; init; }

    /// <summary>What a restore must add to the revision, to get above all that clients may have seen.</summary>
    public required ulong Bump { get; init; }

    /// <summary>The damage that was found, whether or not it has cost anything.</summary>
    public required IReadOnlyList<string> Damage { get; init; }

    /// <summary>What is lost, as sentences.</summary>
    public required IReadOnlyList<string> Losses { get; init; }

    /// <summary>What could not be verified, as sentences.</summary>
    public required IReadOnlyList<string> Unverified { get; init; }

    /// <summary>The number of uncertain keys for each resource of Kubernetes, or for "" if they have none.</summary>
    public IReadOnlyList<(string Kind, KeyDoubt Doubt, long Keys)> Uncertain { get; init; } = [];

    /// <summary>The first of them, with the worst doubts first.</summary>
    public IReadOnlyList<(byte[] Key, KeyDoubt Doubt)> Examples { get; init; } = [];

    /// <summary>The file that lists them all; null if there are none.</summary>
    public string? UncertainFile { get; init; }

    /// <summary>Null if no file names the member.</summary>
    public ListedMember? Self { get; init; }

    /// <summary>The number of other members.</summary>
    public int Others { get; init; }
}

/// <summary>Why a key of a partial snapshot may differ from the member's. The worst comes first.</summary>
public enum KeyDoubt
{
    /// <summary>The key is left out, but may have existed.</summary>
    Missing,

    /// <summary>Its value may be damaged.</summary>
    Damaged,

    /// <summary>It was found only outside the tree, and may have been deleted, or be from before a restore.</summary>
    Revived,

    /// <summary>The log writes it, and it is not certain what came of those requests.</summary>
    Guessed,

    /// <summary>A lost write may have changed or deleted it.</summary>
    Outdated,
}

/// <summary>How a salvaged snapshot relates to the member's last state. The values are the exit codes.</summary>
public enum SalvageVerdict
{
    /// <summary>It is that state, and checksums have covered all that it was built from.</summary>
    Exact = 0,

    /// <summary>Nothing is known to be lost, but a part could not be verified.</summary>
    Unverified = 2,

    /// <summary>Something is lost.</summary>
    Partial = 3,
}
