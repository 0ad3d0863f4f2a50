namespace Netcd.Offline.Salvaging;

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
